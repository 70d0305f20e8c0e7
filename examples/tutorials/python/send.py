import sys

import pika

queue, *messages = sys.argv[1:]
with pika.BlockingConnection(pika.URLParameters("amqp://127.0.0.1")) as connection:
    channel = connection.channel()
    channel.queue_declare(queue, durable=True)
    channel.confirm_delivery()  # Each publish now waits for its confirm.
    for message in messages:
        channel.basic_publish("", queue, message.encode())
        print("sent", message)
