import sys

import pika

key, message = sys.argv[1:]
with pika.BlockingConnection(pika.URLParameters("amqp://127.0.0.1")) as connection:
    channel = connection.channel()
    channel.exchange_declare("shop", "topic", durable=True)
    channel.confirm_delivery()
    channel.basic_publish("shop", key, message.encode())
