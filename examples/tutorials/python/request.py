import sys
import uuid

import pika

with pika.BlockingConnection(pika.URLParameters("amqp://127.0.0.1")) as connection:
    channel = connection.channel()
    channel.queue_declare("prices", durable=True)
    inbox = channel.queue_declare("", exclusive=True).method.queue
    request_id = str(uuid.uuid4())
    properties = pika.BasicProperties(reply_to=inbox, correlation_id=request_id, expiration="30000")
    channel.basic_publish("", "prices", sys.argv[1].encode(), properties)
    for _, reply, body in channel.consume(inbox, auto_ack=True, inactivity_timeout=30):
        if reply is None:
            sys.exit("no reply")
        if reply.correlation_id == request_id:
            print(body.decode())
            break
