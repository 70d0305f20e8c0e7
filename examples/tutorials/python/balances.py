from collections import Counter

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, TopicPartition

consumer = Consumer(
    {
        "bootstrap.servers": "127.0.0.1:9092",
        "group.id": "balances",
        "enable.auto.commit": False,
        "enable.partition.eof": True,
    }
)
topic = consumer.list_topics("ledger").topics["ledger"]
if topic.error:
    raise KafkaException(topic.error)
unread = set(topic.partitions)
consumer.assign([TopicPartition("ledger", partition, OFFSET_BEGINNING) for partition in unread])

balances: Counter[str] = Counter()
while unread:
    record = consumer.poll()
    if not record.error():
        balances[record.key().decode()] += int(record.value())
    elif record.error().code() == KafkaError._PARTITION_EOF:
        unread.discard(record.partition())
    else:
        raise KafkaException(record.error())
consumer.close()
for account, balance in sorted(balances.items()):
    print(account, balance)
