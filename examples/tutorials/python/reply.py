import pika

PRICES = {"tea": "3.50", "cake": "4.20"}

with pika.BlockingConnection(pika.URLParameters("amqp://127.0.0.1")) as connection:
    channel = connection.channel()
    channel.queue_declare("prices", durable=True)
    channel.confirm_delivery()
    channel.basic_qos(prefetch_count=1)
    print("ready")
    for delivery, request, body in channel.consume("prices"):
        if request.reply_to:
            price = PRICES.get(body.decode(), "unknown")
            properties = pika.BasicProperties(correlation_id=request.correlation_id)
            channel.basic_publish("", request.reply_to, price.encode(), properties)
        channel.basic_ack(delivery.delivery_tag)
