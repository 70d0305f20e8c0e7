"""Publishes OrderPlaced events with a Kafka client. Usage: order_service.py HOST:PORT"""

import json
import sys

from kafka import KafkaProducer

ORDERS = [
    {"id": 1, "city": "Lisbon", "total": 30},
    {"id": 2, "city": "Oslo", "total": 120},
    {"id": 3, "city": "Kyoto", "total": 75},
]

producer = KafkaProducer(bootstrap_servers=sys.argv[1], acks="all", retries=20)
for order in ORDERS:
    event = json.dumps(order).encode()
    headers = [("type", b"OrderPlaced")]
    producer.send("orders", event, str(order["id"]).encode(), headers).get(timeout=60)
    print(f"placed order {order['id']}")
producer.close()
