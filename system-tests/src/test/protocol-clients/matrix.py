"""Sends by each protocol through node 1, and receives by each through nodes 2 and 3.

Prints one line for each receiver, with the messages that it got.
"""

from protocols import NODES, TOPICS, Amqp, Grpc, Http, Kafka, Mqtt, Sqs, Stomp, collect, funes

PROTOCOLS = {
    "amqp": Amqp,
    "grpc": Grpc,
    "http": Http,
    "kafka": Kafka,
    "mqtt": Mqtt,
    "sqs": Sqs,
    "stomp": Stomp,
}
LOG_PROTOCOLS = ("grpc", "http", "kafka")


def new_receivers():
    return {name: kind(NODES[1 + i % 2]) for i, (name, kind) in enumerate(PROTOCOLS.items())}


def report(pattern, receivers, count):
    for name, receiver in receivers.items():
        bodies = collect(receiver.poll, lambda bodies: len(bodies) >= count)
        print(pattern, name, *sorted(bodies))


def through_a_queue(senders):
    """Each receiver with queues has its own, and all of them read the topic `matrix`."""
    funes(NODES[0], "queue", "create", "matrix")
    receivers = new_receivers()
    for name, receiver in receivers.items():
        if name in LOG_PROTOCOLS:
            receiver.consume("matrix")
        else:
            funes(NODES[0], "queue", "create", f"matrix-{name}", "--topic", "matrix")
            receiver.consume(f"matrix-{name}")
    for name, sender in senders.items():
        sender.send("matrix", f"{name}-ü")
    report("queue", receivers, len(senders))


def through_a_topic_exchange(senders):
    """SQS cannot publish to an exchange, and receives from a queue that is bound to it."""
    channel = senders["amqp"].channel
    channel.queue_declare("bound", durable=True)
    channel.queue_bind("bound", TOPICS, "matrix.*")
    receivers = new_receivers()
    for name, receiver in receivers.items():
        if name in (*LOG_PROTOCOLS, "sqs"):
            receiver.consume("bound")
        else:
            receiver.subscribe("matrix.*")
    publishers = {name: sender for name, sender in senders.items() if name != "sqs"}
    for name, publisher in publishers.items():
        publisher.publish("other.key", "unwanted")
        publisher.publish(f"matrix.{name}", f"{name}-ü")
    report("topic", receivers, len(publishers))


clients = {name: kind(NODES[0]) for name, kind in PROTOCOLS.items()}
through_a_queue(clients)
through_a_topic_exchange(clients)
