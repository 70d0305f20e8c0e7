"""Bills orders that it receives over SQS. Usage: billing.py URL COUNT"""

import json
import sys

import boto3

# A cluster without security accepts any credentials.
sqs = boto3.resource(
    "sqs",
    endpoint_url=sys.argv[1],
    region_name="us-east-1",
    aws_access_key_id="dummy",
    aws_secret_access_key="dummy",
)
queue = sqs.get_queue_by_name(QueueName="billing")
billed: set[int] = set()
while len(billed) < int(sys.argv[2]):
    for message in queue.receive_messages(MaxNumberOfMessages=10, WaitTimeSeconds=20):
        order = json.loads(message.body)
        # Delivery is at least once.
        if order["id"] not in billed:
            billed.add(order["id"])
            print(f"billed {order['total']} for order {order['id']}")
        message.delete()
