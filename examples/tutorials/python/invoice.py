import os
import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

cluster = {"bootstrap.servers": "127.0.0.1:9092"}
producer = Producer({**cluster, "transactional.id": "invoicing"})
producer.init_transactions()
consumer = Consumer(
    {
        **cluster,
        "group.id": "invoicing",
        "enable.auto.commit": False,
        "auto.offset.reset": "earliest",
        "isolation.level": "read_committed",
    }
)
topic = consumer.list_topics("sales").topics["sales"]
if topic.error:
    raise KafkaException(topic.error)
consumer.assign([TopicPartition("sales", partition) for partition in topic.partitions])

while True:
    sale = consumer.poll(1)
    if sale is None:
        continue
    if sale.error():
        raise KafkaException(sale.error())
    item = sale.value().decode()
    producer.begin_transaction()
    producer.produce("invoices", f"invoice for {item}")
    producer.flush()
    if item in sys.argv[1:]:
        print("crashing", flush=True)
        os._exit(1)
    offsets = [TopicPartition("sales", sale.partition(), sale.offset() + 1)]
    producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
    producer.commit_transaction()
    print("invoiced", item)
