import struct
import unittest

from harness.cluster import Failed
from harness.kafka_metadata import Metadata, Partition
from harness.waits import NEVER, Record, Waits, Window, longest, parse, require_intact

from harness import kafka_metadata

SECOND = 1_000_000_000
ALL = (1, 2, 3)


def record(due: float, acknowledged: float, received: float) -> Record:
    return Record(int(due * SECOND), int(acknowledged * SECOND), int(received * SECOND), 7, 7, 1)


class WaitsTest(unittest.TestCase):
    def test_a_line_is_read_in_the_order_that_the_load_writes(self) -> None:
        (parsed,) = parse(["10,20,-1,4,5,2"])
        expected = Record(
            due=10,
            acknowledged=20,
            received=NEVER,
            acknowledged_offset=4,
            stored_offset=5,
            copies=2,
        )
        self.assertEqual(expected, parsed)

    def test_the_producer_and_the_consumer_may_wait_longest_for_different_records(self) -> None:
        records = [record(10, 12, 12.5), record(11, 12, 15), record(12, 12.25, 15)]
        self.assertEqual(Waits(2, 4), longest(records, Window(10 * SECOND, 13 * SECOND)))

    def test_a_wait_counts_in_full_for_the_window_in_which_its_record_was_due(self) -> None:
        records = [record(9, 40, 40), record(10, 30, 31), record(20, 21, 22)]
        self.assertEqual(Waits(20, 21), longest(records, Window(10 * SECOND, 20 * SECOND)))
        self.assertEqual(Waits(1, 2), longest(records, Window(20 * SECOND, 30 * SECOND)))

    def test_a_window_without_records_is_no_measurement(self) -> None:
        with self.assertRaisesRegex(Failed, "no record was due"):
            longest([record(1, 2, 3)], Window(2 * SECOND, 3 * SECOND))

    def test_each_kind_of_damage_fails_the_run(self) -> None:
        intact = record(1, 2, 3)
        require_intact([intact])
        damaged = {
            "were not acknowledged": intact._replace(acknowledged=NEVER, copies=0),
            "were acknowledged and lost": intact._replace(stored_offset=NEVER, copies=0),
            "are stored more than once": intact._replace(stored_offset=8, copies=2),
            "are not at their acknowledged offset": intact._replace(stored_offset=8),
            "did not reach the group": intact._replace(received=NEVER),
        }
        for problem, each in damaged.items():
            with self.assertRaisesRegex(Failed, f"^of 2 records, 1 {problem}$"):
                require_intact([intact, each])


class MetadataTest(unittest.TestCase):
    def test_a_response_gives_the_brokers_leaders_and_replicas_in_sync(self) -> None:
        brokers = struct.pack(">iih1sih", 1, 2, 1, b"h", 9092, -1)
        topics = struct.pack(">ihh1sbi", 1, 0, 1, b"t", 0, 1)
        partition = struct.pack(">hii4i3i", 0, 0, 2, 3, 1, 2, 3, 2, 2, 3)
        response = bytes(8) + brokers + struct.pack(">h1si", 1, b"c", 2) + topics + partition
        self.assertEqual(
            Metadata((2,), (Partition("t", 2, (2, 3)),)), kafka_metadata.parse(response)
        )

    def test_a_cluster_is_balanced_once_all_are_in_sync_and_lead_equal_shares(self) -> None:
        def states(*partitions: Partition) -> tuple[bool, bool, bool]:
            known = Metadata(ALL, partitions)
            return known.has_leaders(), known.is_in_sync(3), known.is_balanced("t", 3)

        even = [Partition("t", leader, ALL) for leader in ALL]
        self.assertEqual((False, False, False), states())
        self.assertEqual((False, False, False), states(*even, Partition("other", -1, ())))
        self.assertEqual((True, False, False), states(*even, Partition("other", 1, (1, 2))))
        self.assertEqual((True, True, False), states(*even[:2]))
        self.assertEqual((True, True, False), states(*even, even[0]))
        self.assertEqual((True, True, True), states(*even, Partition("other", 1, ALL)))
