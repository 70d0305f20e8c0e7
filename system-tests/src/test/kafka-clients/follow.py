"""Follows a topic for KafkaClientsTest with kafka-python."""

import sys

from kafka import KafkaConsumer, TopicPartition


def main(servers, name):
    partition = TopicPartition(name, 0)
    consumer = KafkaConsumer(
        bootstrap_servers=servers,
        auto_offset_reset="earliest",
        api_version_auto_timeout_ms=30_000,
    )
    consumer.assign([partition])
    while True:
        for record in consumer.poll(timeout_ms=100).get(partition, []):
            print(record.offset, record.key.decode())
        print("position", consumer.position(partition), flush=True)


if __name__ == "__main__":
    main(sys.argv[1].split(","), sys.argv[2])
