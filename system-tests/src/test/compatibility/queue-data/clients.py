"""The part of write-queue-data that AMQP and SQS clients do: clients.py declare|use ROUND."""

import sys

import boto3
import pika

step, prefix = sys.argv[1:]
channel = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", 17192)).channel()
channel.confirm_delivery()
sqs = boto3.client(
    "sqs",
    endpoint_url="http://127.0.0.1:17194",
    region_name="us-east-1",
    aws_access_key_id="any",
    aws_secret_access_key="any",
)

if step == "declare":
    channel.exchange_declare(f"{prefix}-unbound", "fanout", durable=True)
    channel.queue_declare(f"{prefix}-stream", durable=True, arguments={"x-queue-type": "stream"})
    for name in (prefix, f"{prefix}-purged"):
        channel.queue_declare(f"{name}-classic", durable=True)
        channel.queue_declare(f"{name}-quorum", durable=True, arguments={"x-queue-type": "quorum"})
        sqs.create_queue(QueueName=f"{name}-sqs")
        sqs.create_queue(QueueName=f"{name}-sqs.fifo", Attributes={"FifoQueue": "true"})
else:
    for kind in ("classic", "quorum", "stream"):
        for priority in (0, 9):
            properties = pika.BasicProperties(priority=priority, delivery_mode=2)
            channel.basic_publish("", f"{prefix}-{kind}", f"amqp-{priority}", properties, True)
    standard = sqs.get_queue_url(QueueName=f"{prefix}-sqs")["QueueUrl"]
    fifo = sqs.get_queue_url(QueueName=f"{prefix}-sqs.fifo")["QueueUrl"]
    for body in ("sqs-1", "sqs-2"):
        sqs.send_message(QueueUrl=standard, MessageBody=body)
        sqs.send_message(
            QueueUrl=fifo, MessageBody=body, MessageGroupId="sqs", MessageDeduplicationId=body
        )
    # Such a lease has no holder, so the test waits for its end.
    for url in (standard, fifo):
        assert sqs.receive_message(QueueUrl=url, VisibilityTimeout=20)["Messages"]
