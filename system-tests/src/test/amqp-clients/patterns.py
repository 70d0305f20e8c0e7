"""The six patterns of AmqpClientsTest with pika. Each prints one line with what arrived."""

import itertools
import sys

import pika


def connect(url):
    channel = pika.BlockingConnection(pika.URLParameters(url)).channel()
    channel.confirm_delivery()
    return channel


def take(channel, queue, count):
    bodies = []
    for method, _, body in itertools.islice(channel.consume(queue), count):
        channel.basic_ack(method.delivery_tag)
        bodies.append(body.decode())
    channel.cancel()
    return "+".join(bodies)


def subscribe(channel, exchange, *keys):
    queue = channel.queue_declare("", exclusive=True).method.queue
    for key in keys:
        channel.queue_bind(queue, exchange, key)
    return queue


def simple(sender, receiver):
    sender.queue_declare("pika.hello")
    sender.basic_publish("", "pika.hello", "grüße".encode())
    return take(receiver, "pika.hello", 1)


def work(sender, receiver, url):
    """A worker disconnects without an ack, and another one gets its task."""
    sender.queue_declare("pika.tasks", durable=True)
    for task in ("a", "b", "c"):
        sender.basic_publish("", "pika.tasks", task, pika.BasicProperties(delivery_mode=2))
    quitter = connect(url)
    quitter.basic_qos(prefetch_count=1)
    next(quitter.consume("pika.tasks"))
    receiver.basic_qos(prefetch_count=1)
    others = take(receiver, "pika.tasks", 2)
    quitter.connection.close()
    method, _, body = next(receiver.consume("pika.tasks"))
    receiver.basic_ack(method.delivery_tag)
    receiver.cancel()
    return f"{others} {body.decode()} redelivered={str(method.redelivered).lower()}"


def routed(sender, receiver, kind, subscriptions, keys):
    """`subscriptions` has the binding keys of each subscriber, and how many messages it expects."""
    exchange = f"pika.{kind}"
    receiver.exchange_declare(exchange, kind)
    queues = [(subscribe(receiver, exchange, *bound), count) for bound, count in subscriptions]
    for key in keys:
        sender.basic_publish(exchange, key, key)
    return " ".join(take(receiver, queue, count) for queue, count in queues)


def rpc(client, server):
    server.queue_declare("pika.rpc")
    replies = client.queue_declare("", exclusive=True).method.queue
    asked = pika.BasicProperties(reply_to=replies, correlation_id="call-1")
    client.basic_publish("", "pika.rpc", "12", asked)
    method, request, body = next(server.consume("pika.rpc"))
    answered = pika.BasicProperties(correlation_id=request.correlation_id)
    server.basic_publish("", request.reply_to, str(int(body) ** 2), answered)
    server.basic_ack(method.delivery_tag)
    _, reply, result = next(client.consume(replies, auto_ack=True))
    return f"{reply.correlation_id} {result.decode()}"


def main(first_url, second_url):
    both = connect(first_url), connect(second_url)
    print("simple", simple(*both))
    print("work", work(*both, first_url))
    print("fanout", routed(*both, "fanout", [([""], 2), ([""], 2)], ["x", "y"]))
    levels = [(["error"], 1), (["info", "error"], 2)]
    print("direct", routed(*both, "direct", levels, ["debug", "info", "error"]))
    sources = [(["*.eu.*"], 1), (["order.#", "*.*.paid"], 3)]
    keys = ["user.eu", "order", "order.eu.paid", "refund.us.paid"]
    print("topic", routed(*both, "topic", sources, keys))
    print("rpc", rpc(*both))
    for channel in both:
        channel.connection.close()


if __name__ == "__main__":
    main(*sys.argv[1:])
