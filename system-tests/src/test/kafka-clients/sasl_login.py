"""Produces one record over SASL_SSL with kafka-python, for SecureKafkaClientsTest."""

import os
import sys

from kafka import KafkaProducer

topic, mechanism = sys.argv[1:]
producer = KafkaProducer(
    bootstrap_servers=os.environ["BROKERS"],
    api_version_auto_timeout_ms=30_000,
    security_protocol="SASL_SSL",
    ssl_cafile=os.environ["CA_FILE"],
    sasl_mechanism=mechanism,
    sasl_plain_username="admin",
    sasl_plain_password=os.environ["PASSWORD"],
)
producer.send(topic, mechanism.encode()).get()
producer.close()
