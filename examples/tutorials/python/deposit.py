import sys

from confluent_kafka import KafkaError, KafkaException, Message, Producer


def check(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


account, amount = sys.argv[1:]
producer = Producer(
    {
        "bootstrap.servers": "127.0.0.1:9092",
        "enable.idempotence": True,
        "partitioner": "murmur2_random",  # Partitions keys like the other clients.
    }
)
producer.produce("ledger", key=account, value=str(int(amount)), on_delivery=check)
producer.flush()
