import contextlib
import io
import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from harness import turn
from harness.results import Results
from harness.settings import SYSTEMS, Places, Settings


class TurnTest(unittest.TestCase):
    def loads_of(self, system, *scenarios, warm_up=lambda *_: [], funes_client="own", pairs=1):
        """Name, seconds and warm-up of each load that a cluster is given, but for its full warm-up."""
        cluster = self.cluster = mock.MagicMock(size=3)
        cluster.__enter__.return_value = cluster
        cluster.cpu_s.return_value = 0
        cluster.node_times.return_value = (0, 0)
        cluster.revive.return_value = cluster.memory.return_value = []
        cluster.load.return_value = {}
        settings = Settings(scenarios, pairs, 9, 120, 5, 1, "1g", "512m", funes_client, pairs > 1)
        with (
            tempfile.TemporaryDirectory() as folder,
            mock.patch.dict(turn.CLUSTERS, {system: lambda *_: cluster}),
            mock.patch.multiple(turn, warm_up=warm_up, jvm_flags=lambda _: []),
            mock.patch.multiple(turn.machine, settle=mock.DEFAULT, settle_disk=mock.DEFAULT),
            contextlib.redirect_stderr(io.StringIO()),
        ):
            results = Results.create(Path(folder) / "results.jsonl", {})
            places = Places(*[Path(folder)] * 7, 17000)
            with turn.KeptClusters() as kept:
                for pair in range(1, pairs + 1):
                    turn.Turn(places, settings, results, system, pair, kept if pairs > 1 else None).run()
        self.assertEqual(cluster.load.call_count + (pairs if pairs > 1 else 0), cluster.await_deleted.call_count)
        return [
            (call.args[0].name, *map(float, call.args[1][-3::2])) for call in cluster.load.call_args_list
        ]

    def test_latency_is_measured_last_and_by_warm_clients_of_both_systems(self):
        for system in SYSTEMS:
            self.assertEqual(
                [("events", 3, 5), ("latency-10000", 9, 120), ("latency-1000", 9, 24)],
                self.loads_of(system, "P2", "P5"),
            )

    def test_the_kafka_client_has_the_same_warm_up_in_both_systems_and_the_own_client_follows(self):
        warm_up = mock.Mock(return_value=[])
        kafka = self.loads_of("kafka", "P2", "P5", warm_up=warm_up, funes_client="both")
        funes = self.loads_of("funes", "P2", "P5", warm_up=warm_up, funes_client="both")

        self.assertEqual([(f"{name}-kafka-client", *times) for name, *times in kafka], funes[:3])
        self.assertEqual([("events", 3, 5), ("latency-10000", 9, 30), ("latency-1000", 9, 6)], funes[3:])
        self.assertEqual([(120, False), (120, True), (30, False)], [call.args[1:] for call in warm_up.call_args_list])

    def test_a_kept_cluster_warms_up_once_and_the_own_client_comes_after_the_last_pair(self):
        warm_up = mock.Mock(return_value=[])
        loads = self.loads_of("funes", "P5", warm_up=warm_up, funes_client="both", pairs=2)

        self.assertEqual([120, 24, 24, 24, 30, 6], [seconds for *_, seconds in loads])
        self.assertEqual([True] * 4 + [False] * 2, [name.endswith("-kafka-client") for name, *_ in loads])
        self.assertEqual([(120, True), (30, False)], [call.args[1:] for call in warm_up.call_args_list])
        self.assertEqual((1, 1), (self.cluster.__enter__.call_count, self.cluster.__exit__.call_count))

    def test_what_is_consumed_has_just_been_written(self):
        self.loads_of("funes", "P6", warm_up=lambda cluster, *_: cluster.warm_up() and [])

        steps = [name for name, *_ in self.cluster.method_calls if name in ("warm_up", "fill", "load")]
        self.assertEqual(["warm_up", "fill", "load", "fill", "load"], steps)

    def test_a_topic_of_a_load_is_left_over_until_its_files_are_closed(self):
        with tempfile.TemporaryDirectory() as folder:
            before = turn.machine.leftover_bytes(Path(folder), [os.getpid()])
            left = lambda: turn.machine.leftover_bytes(Path(folder), [os.getpid()]) - before
            for topic in ("consume-6-0", "perf-1-0"):
                segment = Path(folder, "node-1", topic, "0.log")
                segment.parent.mkdir(parents=True)
                segment.write_bytes(bytes(100))
            with segment.open():
                self.assertEqual(100, left())
                segment.unlink()
                self.assertEqual(100, left())
            self.assertEqual(0, left())

    def test_a_cluster_whose_warm_up_has_failed_is_not_measured(self):
        failing = mock.Mock(side_effect=turn.Failed("no topic"))
        self.assertEqual([], self.loads_of("kafka", "P1", warm_up=failing))
