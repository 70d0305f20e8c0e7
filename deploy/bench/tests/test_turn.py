import contextlib
import io
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from harness import turn
from harness.results import Results
from harness.settings import SYSTEMS, Settings


class TurnTest(unittest.TestCase):
    def loads_of(self, system, *scenarios, warm_up=lambda *_: []):
        """Name and seconds of each load that a cluster is given, but for its full warm-up."""
        cluster = mock.MagicMock(size=3)
        cluster.__enter__.return_value = cluster
        cluster.cpu_s.return_value = 0
        cluster.revive.return_value = cluster.memory.return_value = []
        cluster.load.return_value = {}
        settings = Settings(scenarios, 1, 9, 120, 5, 1, "1g", "512m")
        with (
            tempfile.TemporaryDirectory() as folder,
            mock.patch.dict(turn.CLUSTERS, {system: lambda *_: cluster}),
            mock.patch.multiple(turn, warm_up=warm_up, jvm_flags=lambda _: []),
            mock.patch.multiple(turn.machine, settle=mock.DEFAULT, settle_disk=mock.DEFAULT),
            contextlib.redirect_stderr(io.StringIO()),
        ):
            results = Results.create(Path(folder) / "results.jsonl", {})
            turn.Turn(mock.Mock(), settings, results, system, 1).run()
        return [(call.args[0].name, float(call.args[1][1])) for call in cluster.load.call_args_list]

    def test_latency_is_measured_last_and_after_a_rehearsal_by_both_systems(self):
        rehearsal = [("latency-1000", 30), ("latency-10000", 30)]
        for system in SYSTEMS:
            self.assertEqual(
                [*rehearsal, ("events", 3), *rehearsal, ("latency-1000", 9), ("latency-10000", 9)],
                self.loads_of(system, "P2", "P5"),
            )

    def test_throughput_has_no_rehearsal(self):
        self.assertEqual([("produce", 9)], self.loads_of("funes", "P1"))

    def test_a_cluster_whose_warm_up_has_failed_is_not_measured(self):
        failing = mock.Mock(side_effect=turn.Failed("no topic"))
        self.assertEqual([], self.loads_of("kafka", "P1", warm_up=failing))
