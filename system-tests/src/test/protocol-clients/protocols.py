"""One real client for each protocol, behind the same few operations.

Each client connects to one node of the cluster in the environment variable NODES: a JSON list
with the ports of each node. `send` returns when the node has acknowledged the message.
"""

import json
import os
import queue
import subprocess
import threading
import time
import urllib.request
import uuid

import boto3
import botocore.config
import kafka
import paho.mqtt.client
import pika
import stomp

HOST = "127.0.0.1"
NODES = json.loads(os.environ["NODES"])
WAIT_SECONDS = 60
TOPICS = "amq.topic"


def funes(node, *words, stdin=None):
    argv = [os.environ["FUNES"], *words, "--server", f"{HOST}:{node['port']}"]
    return subprocess.run(argv, input=stdin, stdout=subprocess.PIPE, text=True, check=True).stdout


def http(node, path, body=None):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://{HOST}:{node['http-port']}/api/v1{path}", body) as response:
        return json.load(response)


def aws(service, node):
    return boto3.session.Session().client(
        service,
        endpoint_url=f"http://{HOST}:{node['aws-port']}",
        region_name="us-east-1",
        aws_access_key_id="dummy",
        aws_secret_access_key="dummy",
        config=botocore.config.Config(retries={"max_attempts": 0}, proxies={}),
    )


def collect(poll, done):
    """Calls `poll` until `done` accepts the bodies so far, or the time is up."""
    bodies = []
    deadline = time.monotonic() + WAIT_SECONDS
    while not done(bodies) and time.monotonic() < deadline:
        bodies += poll()
    return bodies


class LogClient:
    """A protocol that writes to and reads from topics."""

    def __init__(self, node):
        self.node = node

    def send(self, name, body):
        self.write(name, "k", body)

    def publish(self, routing_key, body):
        self.write(f"exchange.{TOPICS}", routing_key, body)

    def consume(self, topic):
        self.topic = topic
        self.offset = 0

    def poll(self):
        bodies = self.read()[self.offset :]
        self.offset += len(bodies)
        return bodies


class Grpc(LogClient):
    def write(self, topic, key, body):
        funes(self.node, "produce", topic, "-K", ":", stdin=f"{key}:{body}\n")

    def read(self):
        return funes(self.node, "consume", self.topic, "-e").splitlines()


class Http(LogClient):
    def write(self, topic, key, body):
        http(self.node, f"/topics/{topic}/records?key={key}", body.encode())

    def read(self):
        page = http(self.node, f"/topics/{self.topic}/records?waitMillis=500")
        return [record["value"] for record in page["records"]]


class Kafka(LogClient):
    def __init__(self, node):
        self.settings = {"bootstrap_servers": f"{HOST}:{node['kafka-port']}", "api_version": (2, 5)}

    def write(self, topic, key, body):
        producer = kafka.KafkaProducer(acks="all", retries=20, **self.settings)
        producer.send(topic, body.encode(), key.encode()).get(WAIT_SECONDS)
        producer.close()

    def consume(self, topic):
        self.consumer = kafka.KafkaConsumer(topic, auto_offset_reset="earliest", **self.settings)

    def poll(self):
        batches = self.consumer.poll(500).values()
        return [record.value.decode() for batch in batches for record in batch]


class Amqp:
    def __init__(self, node):
        parameters = pika.ConnectionParameters(HOST, node["amqp-port"])
        self.channel = pika.BlockingConnection(parameters).channel()
        self.channel.confirm_delivery()

    def send(self, name, body):
        self.channel.basic_publish("", name, body.encode())

    def publish(self, routing_key, body):
        self.channel.basic_publish(TOPICS, routing_key, body.encode())

    def consume(self, name):
        self.deliveries = self.channel.consume(name, auto_ack=True, inactivity_timeout=0.5)

    def subscribe(self, pattern):
        name = self.channel.queue_declare("", exclusive=True).method.queue
        self.channel.queue_bind(name, TOPICS, pattern)
        self.consume(name)

    def poll(self):
        _, _, body = next(self.deliveries)
        return [] if body is None else [body.decode()]


class Sqs:
    def __init__(self, node):
        self.sqs = aws("sqs", node)

    def url(self, name):
        return self.sqs.get_queue_url(QueueName=name)["QueueUrl"]

    def send(self, name, body):
        self.sqs.send_message(QueueUrl=self.url(name), MessageBody=body)

    def consume(self, name):
        self.queue = self.url(name)
        self.unsettled = []

    def poll(self):
        """Deletes the messages of the previous call, which the caller has processed by now."""
        if self.unsettled:
            self.sqs.delete_message_batch(QueueUrl=self.queue, Entries=self.unsettled)
        messages = self.sqs.receive_message(
            QueueUrl=self.queue, MaxNumberOfMessages=10, WaitTimeSeconds=1
        ).get("Messages", [])
        self.unsettled = [
            {"Id": str(i), "ReceiptHandle": each["ReceiptHandle"]}
            for i, each in enumerate(messages)
        ]
        return [message["Body"] for message in messages]


class PushClient:
    """A client whose thread reports deliveries and acknowledgements."""

    def __init__(self):
        self.deliveries = queue.Queue()
        self.acknowledged = threading.Semaphore(0)
        self.closed = False

    def on_closed(self, *_):
        self.closed = True
        self.acknowledged.release()

    def await_acknowledgement(self):
        if self.closed or not self.acknowledged.acquire(timeout=WAIT_SECONDS) or self.closed:
            raise ConnectionError("no acknowledgement")

    def poll(self):
        try:
            return [self.deliveries.get(timeout=0.5)]
        except queue.Empty:
            if self.closed and self.deliveries.empty():
                raise ConnectionError("the connection is closed") from None
            return []


class Mqtt(PushClient):
    def __init__(self, node, session=None):
        super().__init__()
        self.client = paho.mqtt.client.Client(
            session or uuid.uuid4().hex, clean_session=session is None, reconnect_on_failure=False
        )
        self.client.on_message = lambda _c, _u, each: self.deliveries.put(each.payload.decode())
        self.client.on_publish = self.client.on_subscribe = lambda *_: self.acknowledged.release()
        self.client.on_connect = self.on_connect
        self.client.on_disconnect = self.on_closed
        self.client.connect(HOST, node["mqtt-port"])
        self.client.loop_start()
        self.await_acknowledgement()

    def on_connect(self, _client, _data, _flags, code):
        self.closed = code != 0
        self.acknowledged.release()

    def send(self, name, body):
        self.publish(f"$queue/{name}", body)

    def publish(self, routing_key, body):
        self.client.publish(routing_key.replace(".", "/"), body, qos=1)
        self.await_acknowledgement()

    def consume(self, name):
        self.subscribe(f"$queue/{name}")

    def subscribe(self, pattern):
        self.client.subscribe(pattern.replace(".", "/").replace("*", "+"), qos=1)
        self.await_acknowledgement()


class Stomp(PushClient, stomp.ConnectionListener):
    def __init__(self, node):
        super().__init__()
        self.connection = stomp.Connection12(
            [(HOST, node["stomp-port"])], vhost="/", reconnect_attempts_max=1
        )
        self.connection.set_listener("test", self)
        self.connection.connect(wait=True)

    def on_message(self, frame):
        self.deliveries.put(frame.body)
        self.connection.ack(frame.headers["ack"])

    def on_receipt(self, _frame):
        self.acknowledged.release()

    def on_disconnected(self):
        self.on_closed()

    def send(self, name, body):
        self.connection.send(f"/queue/{name}", body, receipt="sent")
        self.await_acknowledgement()

    def publish(self, routing_key, body):
        self.connection.send(f"/topic/{routing_key}", body, receipt="sent")
        self.await_acknowledgement()

    def consume(self, name):
        self.listen(f"/queue/{name}")

    def subscribe(self, pattern):
        self.listen(f"/topic/{pattern}")

    def listen(self, destination):
        self.connection.subscribe(destination, "1", "client-individual", receipt="subscribed")
        self.await_acknowledgement()
