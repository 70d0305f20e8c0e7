import os

import pika

with pika.BlockingConnection(pika.URLParameters("amqp://127.0.0.1")) as connection:
    channel = connection.channel()
    channel.basic_qos(prefetch_count=1)
    for delivery, properties, body in channel.consume("jobs"):
        file = body.decode()
        try:
            print(f"{file} has {os.path.getsize(file)} bytes")
        except OSError:
            earlier = (properties.headers or {}).get("x-delivery-count", 0)
            print(f"{file} failed on attempt {earlier + 1}")
            channel.basic_reject(delivery.delivery_tag, requeue=True)
        else:
            channel.basic_ack(delivery.delivery_tag)
