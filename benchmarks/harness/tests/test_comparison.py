import tempfile
import unittest
from pathlib import Path

from harness.comparison import LOADS, loads_named, rows_of
from harness.settings import Places
from harness.shared_cluster import shared_nodes


class ComparisonTest(unittest.TestCase):
    def test_the_ratio_is_the_median_over_the_pairs(self):
        kafka, funes = ([{"mib_per_s": x} for x in each] for each in ((10, 20, 40), (30, 10, 20)))

        self.assertEqual(
            [["100 B records: MiB/s", "20 (10-40)", "20 (10-30)", "0.5 (0.5-3)"]],
            rows_of(LOADS["100b"], [kafka, funes]),
        )

    def test_a_load_that_is_also_in_a_named_set_runs_once(self):
        loads = loads_named(["commit", "applications", "pauses"])

        self.assertEqual(1, loads.count(LOADS["commit"]))
        self.assertIn(LOADS["transactions"], loads)
        self.assertEqual(LOADS["pauses"], loads[-1])

    def test_a_load_that_kafka_cannot_run_has_no_ratio(self):
        rows = rows_of(LOADS["queue"], [[], [{"mib_per_s": 7, "neighbor_records_per_s": 500}]])

        self.assertEqual(["", "500 (500-500)", ""], rows[1][1:])

    def test_kafka_gets_tls_for_clients_and_replication_only_if_requested(self):
        for tls, protocol in ((True, "SSL"), (False, "PLAINTEXT")):
            with tempfile.TemporaryDirectory() as directory:
                places = Places(*[Path(directory)] * 5, 19_300)
                text = shared_nodes("kafka", places, "512m", 3, tls)._configuration(1)
            settings = dict(line.split("=", 1) for line in text.splitlines() if "=" in line)
            listener = settings["inter.broker.listener.name"]

            self.assertTrue(settings["advertised.listeners"].startswith(f"{listener}:"))
            self.assertIn(f"{listener}:{protocol}", settings["listener.security.protocol.map"])
