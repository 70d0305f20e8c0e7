"""Prints the order in which a Celery worker runs tasks with priorities, countdowns and retries.

QUEUE_TYPE is classic or quorum. On quorum queues, Celery 5.5 and later delay a task in a chain of
queues with a time to live. On classic queues, the worker holds it unacknowledged.
"""

import os
import subprocess
import sys
import time

from celery import Celery

QUEUE_TYPE = os.environ["QUEUE_TYPE"]

app = Celery("celery_schedules", broker=os.environ["BROKER_URL"])
app.conf.update(
    broker_transport_options={"confirm_publish": True},
    task_default_exchange_type="topic",
    task_default_queue=f"tasks-{QUEUE_TYPE}",
    task_default_queue_type=QUEUE_TYPE,
    task_queue_max_priority=10 if QUEUE_TYPE == "classic" else None,
    worker_prefetch_multiplier=1,
    worker_redirect_stdouts=False,
)


@app.task(name="note")
def note(name, due=0):
    print(name if time.time() >= due else f"{name}-too-early", flush=True)


@app.task(name="flaky", bind=True, acks_late=True)
def flaky(self):
    if self.request.retries < 2:
        raise self.retry(countdown=1)
    print("retried", flush=True)


def next_runs(worker, count):
    return [worker.stdout.readline().strip() for _ in range(count)]


def main(worker_url):
    for priority in (1, 2, 9):
        note.apply_async([priority], priority=priority)
    command = ["-B", "-m", "celery", "--quiet", "-A", "celery_schedules", "worker"]
    worker = subprocess.Popen(
        [sys.executable, *command, "--concurrency", "1", "--without-mingle"],
        env={**os.environ, "BROKER_URL": worker_url, "C_FORCE_ROOT": "1"},
        stdout=subprocess.PIPE,
        text=True,
    )
    try:
        print("priorities", *next_runs(worker, 3))
        note.apply_async(["tomorrow"], countdown=86_400)
        note.apply_async(["countdown", time.time() + 3], countdown=3)
        flaky.delay()
        print(*sorted(next_runs(worker, 2)))
        note.delay("last")
        print(*next_runs(worker, 1))
    finally:
        worker.terminate()


if __name__ == "__main__":
    main(sys.argv[1])
