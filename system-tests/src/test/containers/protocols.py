"""Sends and receives with every protocol but gRPC: protocols.py HOST PORT_OFFSET."""

import queue
import sys
import urllib.request
import uuid

import boto3
import paho.mqtt.publish
import paho.mqtt.subscribe
import pika
import stomp
from confluent_kafka import Consumer, Producer

host, offset = sys.argv[1], int(sys.argv[2])
name = uuid.uuid4().hex

kafka = {"bootstrap.servers": f"{host}:{9092 + offset}", "broker.address.family": "v4"}
producer = Producer(kafka)
for topic in range(6):
    producer.produce(f"{name}-{topic}", b"kafka")
assert producer.flush(30) == 0
consumer = Consumer({**kafka, "group.id": name, "auto.offset.reset": "earliest"})
consumer.subscribe([f"{name}-{topic}" for topic in range(6)])
assert [record.value() for record in consumer.consume(6, 30)] == [b"kafka"] * 6
consumer.close()

with urllib.request.urlopen(f"http://{host}:{7090 + offset}/api/v1/topics") as response:
    assert name in response.read().decode()

with pika.BlockingConnection(pika.ConnectionParameters(host, 5672 + offset)) as connection:
    channel = connection.channel()
    channel.queue_declare(name, durable=True)
    channel.basic_publish("", name, b"amqp")
    assert next(channel.consume(name))[2] == b"amqp"

endpoint = f"http://{host}:{9324 + offset}"
sqs = boto3.Session("any", "any", region_name="us-east-1").client("sqs", endpoint_url=endpoint)
url = sqs.create_queue(QueueName=f"{name}-sqs")["QueueUrl"]
assert url.startswith(endpoint), url
sqs.send_message(QueueUrl=url, MessageBody="sqs")
assert sqs.receive_message(QueueUrl=url, WaitTimeSeconds=20)["Messages"][0]["Body"] == "sqs"

paho.mqtt.publish.single(name, "mqtt", qos=1, retain=True, hostname=host, port=1883 + offset)
assert paho.mqtt.subscribe.simple(name, hostname=host, port=1883 + offset).payload == b"mqtt"

frames = queue.Queue()
listener = stomp.ConnectionListener()
listener.on_message = frames.put
client = stomp.Connection([(host, 61613 + offset)])
client.set_listener("", listener)
client.connect(wait=True)
client.subscribe(f"/queue/{name}-stomp", "1")
client.send(f"/queue/{name}-stomp", "stomp")
assert frames.get(timeout=30).body == "stomp"
client.disconnect()
