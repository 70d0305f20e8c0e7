"""The round trip of KafkaClientsTest with kafka-python."""

import itertools
import sys

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer
from kafka.admin import NewTopic

RECORDS_PER_ROUND = 50

# The client probes the broker's version, and by default gives up after two seconds.
PATIENCE = {"api_version_auto_timeout_ms": 30_000}


def create_topic(servers, name):
    admin = KafkaAdminClient(bootstrap_servers=servers, **PATIENCE)
    admin.create_topics([NewTopic(name, num_partitions=3, replication_factor=3)])
    admin.close()


def produce(servers, name, first):
    # This client has no idempotence, and by default does not retry after a leader change.
    producer = KafkaProducer(
        bootstrap_servers=servers,
        compression_type="gzip",
        retries=100,
        max_in_flight_requests_per_connection=1,
        **PATIENCE,
    )
    results = [
        producer.send(name, key=b"key-%d" % i, value=b"value-%d" % i)
        for i in range(first, first + RECORDS_PER_ROUND)
    ]
    for result in results:
        result.get()
    producer.close()


def consume(servers, name):
    consumer = KafkaConsumer(
        name,
        bootstrap_servers=servers,
        group_id=name,
        auto_offset_reset="earliest",
        **PATIENCE,
    )
    for record in itertools.islice(consumer, RECORDS_PER_ROUND):
        print(record.partition, record.offset, record.key.decode(), record.value.decode())
    consumer.commit()
    consumer.close()


def main(servers, name):
    create_topic(servers, name)
    for first in (0, RECORDS_PER_ROUND):
        produce(servers, name, first)
        consume(servers, name)


if __name__ == "__main__":
    main(sys.argv[1].split(","), sys.argv[2])
