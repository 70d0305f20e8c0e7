"""Follows a topic for KafkaClientsTest with librdkafka."""

import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, TopicPartition


def main(servers, name):
    config = {"bootstrap.servers": servers, "group.id": name, "enable.partition.eof": True}
    consumer = Consumer(config)
    consumer.assign([TopicPartition(name, 0, OFFSET_BEGINNING)])
    while True:
        message = consumer.poll()
        if message.error() is None:
            print(message.offset(), message.key().decode())
        elif message.error().code() == KafkaError._PARTITION_EOF:
            print("position", message.offset(), flush=True)
        else:
            print(message.error(), flush=True)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2])
