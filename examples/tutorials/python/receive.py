import sys

import pika

queue = sys.argv[1]
with pika.BlockingConnection(pika.URLParameters("amqp://127.0.0.1")) as connection:
    channel = connection.channel()
    channel.queue_declare(queue, durable=True)
    for delivery, _, body in channel.consume(queue):
        print("received", body.decode())
        channel.basic_ack(delivery.delivery_tag)
