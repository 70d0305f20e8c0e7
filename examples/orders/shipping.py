"""Ships orders that it consumes over AMQP. Usage: shipping.py URL COUNT"""

import itertools
import json
import sys

import pika

connection = pika.BlockingConnection(pika.URLParameters(sys.argv[1]))
channel = connection.channel()
for delivery, _, body in itertools.islice(channel.consume("shipping"), int(sys.argv[2])):
    order = json.loads(body)
    print(f"shipped order {order['id']} to {order['city']}")
    channel.basic_ack(delivery.delivery_tag)
connection.close()
