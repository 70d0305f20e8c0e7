"""The transactions of KafkaClientsTest with librdkafka."""

import sys
import time
from pathlib import Path

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Producer, TopicPartition

PARTITIONS = 3
COMPACTED_RECORDS = 2


def write(producer, consumer, name, value, offset):
    producer.begin_transaction()
    for partition in range(PARTITIONS):
        producer.produce(name, key="key", value=value, partition=partition)
    producer.send_offsets_to_transaction(
        [TopicPartition(name, 0, offset)], consumer.consumer_group_metadata()
    )
    producer.flush()


def show(consumer, records):
    for _ in range(records):
        record = consumer.poll()
        if record.error():
            raise KafkaException(record.error())
        print(record.topic(), record.partition(), record.offset(), record.value().decode())


def main(servers, name, pause):
    compacted = name + "-compacted"
    producer = Producer({"bootstrap.servers": servers, "transactional.id": name})
    consumer = Consumer(
        {
            "bootstrap.servers": servers,
            "group.id": name,
            "enable.auto.commit": False,
            "isolation.level": "read_committed",
            "fetch.wait.max.ms": 50,
        }
    )
    # Otherwise the client looks up each topic in its next scan, up to a second later.
    for topic in (name, compacted):
        producer.list_topics(topic)
    producer.init_transactions()
    write(producer, consumer, name, "first", 1)
    pause.touch()
    while pause.exists():
        time.sleep(0.02)
    producer.commit_transaction()
    write(producer, consumer, name, "second", 2)
    producer.commit_transaction()
    write(producer, consumer, name, "aborted", 3)
    producer.abort_transaction()

    consumer.assign(
        [TopicPartition(compacted, 0, OFFSET_BEGINNING)]
        + [TopicPartition(name, each, OFFSET_BEGINNING) for each in range(PARTITIONS)]
    )
    show(consumer, 2 * PARTITIONS + COMPACTED_RECORDS)
    producer.begin_transaction()
    producer.produce(compacted, key="last", value="last")
    for partition in range(PARTITIONS):
        producer.produce(name, key="key", value="last", partition=partition)
    producer.commit_transaction()
    show(consumer, PARTITIONS + 1)
    consumer.close()


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], Path(sys.argv[3]))
