"""Uses transactions, redelivery and a reply queue with stomp.py over STOMP 1.1."""

import queue

import stomp

from protocols import HOST, NODES, WAIT_SECONDS


class Client(stomp.ConnectionListener):
    def __init__(self, node):
        self.frames = queue.Queue()
        self.connection = stomp.Connection11([(HOST, node["stomp-port"])], vhost="/")
        self.connection.set_listener("test", self)
        self.connection.connect(wait=True)

    def on_message(self, frame):
        self.frames.put(frame)

    def next(self):
        return self.frames.get(timeout=WAIT_SECONDS)


caller, worker = Client(NODES[0]), Client(NODES[1])
worker.connection.subscribe("/queue/stomp-jobs", "jobs", "client-individual")

for body, end in (("aborted", caller.connection.abort), ("committed", caller.connection.commit)):
    transaction = caller.connection.begin()
    caller.connection.send("/queue/stomp-jobs", body, transaction=transaction, note="a:b\nc")
    end(transaction)
frame = worker.next()
print("transaction", frame.body, repr(frame.headers["note"]))

worker.connection.nack(frame.headers["message-id"], "jobs")
frame = worker.next()
worker.connection.ack(frame.headers["message-id"], "jobs")
print("nack", frame.body, frame.headers["redelivered"])

caller.connection.send("/queue/stomp-jobs", "12", headers={"reply-to": "/temp-queue/results"})
frame = worker.next()
worker.connection.send(frame.headers["reply-to"], str(int(frame.body) ** 2))
print("reply", caller.next().body)
