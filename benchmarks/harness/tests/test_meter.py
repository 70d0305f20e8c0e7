"""The growth benchmark's arithmetic, on a simulated clock."""

import unittest

from harness.growth.meter import Meter


class Machine:
    """Uses a tenth of a core when idle."""

    def __init__(self):
        self.now = 0.0
        self.cpu = 0.0
        self.busy_until = 0.0

    def spend(self, seconds, cpu=0.0):
        self.cpu += cpu + 0.1 * seconds + max(0, min(seconds, self.busy_until - self.now))
        self.now += seconds


class MeterTest(unittest.TestCase):
    def setUp(self):
        self.machine = machine = Machine()
        self.meter = Meter(lambda: machine.cpu, lambda: machine.now, machine.spend)

    def test_idling_starts_after_background_work(self):
        self.machine.busy_until = 7
        self.assertAlmostEqual(self.meter.idle(10), 0.1)

    def test_work_that_never_ends_counts_as_idling(self):
        self.machine.busy_until = 1e6
        self.assertAlmostEqual(self.meter.idle(10), 1.1)

    def test_an_operation_does_not_pay_for_idling(self):
        self.meter.idle(10)
        self.assertAlmostEqual(self.meter.once(lambda: self.machine.spend(5, 0.25)), 250)

    def test_the_first_calls_do_not_count(self):
        self.meter.idle(10)
        cost = self.meter.each(lambda n: self.machine.spend(1, 0.05 if n < 10 else 0.002))
        self.assertAlmostEqual(cost, 2)

    def test_a_call_that_is_lost_in_uneven_idling_is_repeated(self):
        self.meter.idle(10)
        costs = iter([-0.001])
        cost = self.meter.once_or_each(lambda: self.machine.spend(0.05, next(costs, 0.002)))
        self.assertAlmostEqual(cost, 2)

    def test_a_measurable_call_is_not_repeated(self):
        self.meter.idle(10)
        costs = iter([0.25])
        cost = self.meter.once_or_each(lambda: self.machine.spend(1, next(costs)))
        self.assertAlmostEqual(cost, 250)
