import os
import signal
import subprocess
import sys
import unittest

from harness.costs import Usage, per_thousand, total, usage

WORKER = """
import sys, time
print(flush=True)
sys.stdin.readline()
for _ in range(200):
    time.sleep(0.001)
start = time.process_time()
while time.process_time() - start < 0.2:
    pass
print(flush=True)
sys.stdin.readline()
"""


class CostsTest(unittest.TestCase):
    def test_the_child_of_a_start_script_is_counted(self):
        argv = ["sh", "-c", '"$0" -c "$1"; true', sys.executable, WORKER]
        pipe = subprocess.PIPE
        with subprocess.Popen(argv, stdin=pipe, stdout=pipe, start_new_session=True) as script:
            script.stdout.readline()
            before = usage([script.pid], [])
            script.stdin.write(b"\n")
            script.stdin.flush()
            script.stdout.readline()
            costs = per_thousand(before, usage([script.pid], []), 1_000)
            os.killpg(script.pid, signal.SIGKILL)
        self.assertEqual({"cpu_ms", "context_switches"}, costs.keys())
        self.assertGreaterEqual(costs["cpu_ms"], 150)
        self.assertGreaterEqual(costs["context_switches"], 100)

    def test_a_thread_that_has_ended_subtracts_nothing(self):
        before = Usage(1, {"1": 10, "2": 5_000}, {"entries": 7})
        after = Usage(3, {"1": 30, "3": 4}, {"entries": 107})
        self.assertEqual(
            {"cpu_ms": 1_000, "context_switches": 12, "entries": 50},
            per_thousand(before, after, 2_000),
        )

    def test_a_metric_is_summed_over_labels_and_nodes(self):
        first = 'a_count{file="raft_log"} 3\na_count{file="segment"} 4.0\na_count_max 100\n'
        self.assertEqual(17, total("a_count", [first, "# HELP a_count 5\na_count 1e1\n"]))
