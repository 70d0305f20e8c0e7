import sys

import pika

queue, pattern = sys.argv[1:3]
with pika.BlockingConnection(pika.URLParameters("amqp://127.0.0.1")) as connection:
    channel = connection.channel()
    channel.exchange_declare("shop", "topic", durable=True)
    channel.queue_declare(queue, durable=True)
    channel.queue_bind(queue, "shop", pattern)
    print("subscribed to", pattern)
    for delivery, _, body in channel.consume(queue):
        print(f"{delivery.routing_key}: {body.decode()}")
        channel.basic_ack(delivery.delivery_tag)
