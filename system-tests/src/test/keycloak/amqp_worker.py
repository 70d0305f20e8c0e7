"""Publishes numbers to a queue and consumes them, with a token as the password. Prints each outcome.

It reconnects when the token expires.
"""

import itertools
import time

import pika
from company import application_token, tls

numbers = itertools.count()


def receive(channel, delivery, _properties, body):
    print("received", body.decode(), flush=True)
    channel.basic_ack(delivery.delivery_tag)


def work(connection):
    channel = connection.channel()
    channel.confirm_delivery()
    channel.basic_consume("jobs", receive)
    for number in numbers:
        channel.basic_publish("", "jobs", str(number), mandatory=True)
        print("acked", number, flush=True)
        connection.sleep(0.2)


while True:
    credentials = pika.PlainCredentials("", application_token())
    parameters = pika.ConnectionParameters(
        "localhost", 5671, credentials=credentials, ssl_options=pika.SSLOptions(tls())
    )
    try:
        with pika.BlockingConnection(parameters) as opened:
            work(opened)
    except pika.exceptions.AMQPError as error:
        expired = (
            isinstance(error, pika.exceptions.ConnectionClosedByBroker)
            and error.reply_code == 320
        )
        print("expired" if expired else "denied", repr(error), flush=True)
        time.sleep(2)
