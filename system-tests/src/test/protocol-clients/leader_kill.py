"""Kills the leader of the only data Raft group while each protocol sends and receives.

Every flow has one sender on the leader and one on a follower, and its receiver starts on the
leader. A client that fails moves to the next node. Prints the acknowledged messages that each flow
lost.
"""

import itertools
import os
import subprocess
import sys
import threading
import time
from collections import Counter

from protocols import NODES, WAIT_SECONDS, Mqtt, Sqs, Stomp, aws, funes, http

MESSAGES_PER_PHASE = 20


class Sns:
    def __init__(self, node):
        self.sns = aws("sns", node)
        self.arn = self.sns.create_topic(Name="kill")["TopicArn"]

    def send(self, _name, body):
        self.sns.publish(TopicArn=self.arn, Message=body)


class MqttTopic(Mqtt):
    def send(self, name, body):
        self.publish(name, body)


class MqttSession(Mqtt):
    """Subscribes only on its first connection. Later ones depend on the stored session."""

    subscribed = False

    def __init__(self, node):
        super().__init__(node, session="kill")

    def consume(self, name):
        if not MqttSession.subscribed:
            self.subscribe(name)
            MqttSession.subscribed = True


class Flow:
    def __init__(self, name, sender, receiver):
        self.name, self.queue = name, f"kill-{name}"
        self.sender, self.receiver = sender, receiver
        self.acknowledged, self.received = set(), set()
        self.sent_by = Counter()
        self.receiving = False

    def start(self, leader):
        start_thread(self.receive, leader)
        wait_until(lambda: self.receiving, f"the receiver of {self.name}")
        return [start_thread(self.send, first) for first in (leader, leader + 1)]

    def send(self, first):
        numbers = itertools.count()

        def on(node):
            client = self.sender(node)
            while not stop_sending.wait(0.02):
                body = f"{first}-{next(numbers)}"
                client.send(self.queue, body)
                self.acknowledged.add(body)
                self.sent_by[first] += 1

        with_failover(on, first)

    def receive(self, first):
        def on(node):
            client = self.receiver(node)
            client.consume(self.queue)
            self.receiving = True
            while True:
                self.received.update(client.poll())

        with_failover(on, first)


def with_failover(work, first):
    for index in itertools.count(first):
        try:
            return work(NODES[index % len(NODES)])
        except Exception as e:  # each client library has its own errors
            print(f"node {index % len(NODES) + 1}: {e!r}", file=sys.stderr)
            time.sleep(0.2)


def start_thread(target, *args):
    thread = threading.Thread(target=target, args=args, daemon=True)
    thread.start()
    return thread


def wait_until(condition, what=None):
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            if what:
                raise TimeoutError(f"waited too long for {what}")
            return
        time.sleep(0.05)


def await_progress(phase):
    before = {flow: flow.sent_by.copy() for flow in flows}

    def advanced(flow):
        counts = (flow.sent_by - before[flow]).values()
        return len(counts) == 2 and min(counts) >= MESSAGES_PER_PHASE

    wait_until(lambda: all(map(advanced, flows)), f"messages {phase} the kill")


def leader_index():
    return http(NODES[0], "/topics/kill-sqs/partitions")["partitions"][0]["leader"] - 1


def create_queues():
    """The leases of responses that the killed node did not send end after five seconds."""
    sqs, topic = aws("sqs", NODES[0]), Sns(NODES[0])
    for name in ("kill-sqs", "kill-sns"):
        url = sqs.create_queue(QueueName=name, Attributes={"VisibilityTimeout": "5"})["QueueUrl"]
    arn = sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["QueueArn"])["Attributes"]
    topic.sns.subscribe(
        TopicArn=topic.arn,
        Protocol="sqs",
        Endpoint=arn["QueueArn"],
        Attributes={"RawMessageDelivery": "true"},
    )
    funes(NODES[0], "queue", "create", "kill-mqtt-queue")


stop_sending = threading.Event()
flows = [
    Flow("sqs", Sqs, Sqs),
    Flow("sns", Sns, Sqs),
    Flow("mqtt-session", MqttTopic, MqttSession),
    Flow("mqtt-queue", Mqtt, Mqtt),
    Flow("stomp", Stomp, Stomp),
]
create_queues()
first_leader = leader_index()
senders = [thread for flow in flows for thread in flow.start(first_leader)]
await_progress("before")
subprocess.run([os.environ["CLUSTER"], "kill", str(leader_index() + 1)], check=True, stdout=2)
await_progress("after")
stop_sending.set()
wait_until(lambda: not any(thread.is_alive() for thread in senders), "the senders")
wait_until(lambda: all(flow.acknowledged <= flow.received for flow in flows))
for flow in flows:
    print(flow.name, "lost", sorted(flow.acknowledged - flow.received))
