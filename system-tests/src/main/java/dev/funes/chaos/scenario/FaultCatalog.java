package dev.funes.chaos.scenario;

import dev.funes.chaos.fault.BlockedPort;
import dev.funes.chaos.fault.ClockErrors;
import dev.funes.chaos.fault.ClockJump;
import dev.funes.chaos.fault.CorruptionFault;
import dev.funes.chaos.fault.DiskFull;
import dev.funes.chaos.fault.FailingCalls;
import dev.funes.chaos.fault.Fault;
import dev.funes.chaos.fault.FileCorruption;
import dev.funes.chaos.fault.FileKind;
import dev.funes.chaos.fault.KillFault;
import dev.funes.chaos.fault.MtuBlackHole;
import dev.funes.chaos.fault.OldCopy;
import dev.funes.chaos.fault.PacketLoss;
import dev.funes.chaos.fault.PartitionFault;
import dev.funes.chaos.fault.PauseFault;
import dev.funes.chaos.fault.PowerLoss;
import dev.funes.chaos.fault.ReadOnlyDisk;
import dev.funes.chaos.fault.RollingRestart;
import dev.funes.chaos.fault.ShimRule;
import dev.funes.chaos.fault.SlowLink;
import dev.funes.chaos.fault.SlowNode;
import dev.funes.chaos.fault.WrongClock;
import dev.funes.chaos.fault.WrongClockRestart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The faults that scenarios choose from. */
final class FaultCatalog {
  private static final int ALL = Integer.MAX_VALUE;

  static final Fault KILL_ONE = new KillFault("kill-one", 1);
  static final Fault KILL_TWO = new KillFault("kill-two", 2);
  static final Fault KILL_ALL = new KillFault("kill-all", ALL);
  static final Fault POWER_ONE = new PowerLoss("power-loss-one", 1, false);
  static final Fault POWER_ALL = new PowerLoss("power-loss-all", ALL, false);
  static final Fault POWER_PAUSES = new PowerLoss("power-loss-one-with-pauses", 1, true);
  static final Fault FULL_ONE = new DiskFull("disk-full-one", 1, 0);
  static final Fault FULL_ALL = new DiskFull("disk-full-all", ALL, 0);
  static final Fault LOW_ONE = new DiskFull("disk-low-one", 1, 20);
  static final Fault READ_ONLY = new ReadOnlyDisk("disk-read-only");
  static final Fault PAUSE = new PauseFault("pause", 0);
  static final Fault LONG_PAUSE = new PauseFault("long-pause", 60_000);
  static final Fault SLOW_NODE = new SlowNode("slow-node");
  static final Fault CLOCK = new ClockJump("clock-jump");
  static final Fault CLOCK_ONE = new WrongClock(WrongClock.Nodes.ONE, ClockErrors.ANY);
  static final Fault CLOCK_TWO = new WrongClock(WrongClock.Nodes.TWO, ClockErrors.ANY);
  static final Fault CLOCK_ALL = new WrongClock(WrongClock.Nodes.ALL, ClockErrors.ANY);
  static final Fault CLOCK_RESTART = new WrongClockRestart(ClockErrors.ANY);
  static final Fault ROLLING = new RollingRestart("rolling-restart");
  static final List<Fault> CUTS =
      List.of(
          new PartitionFault(PartitionFault.Cut.SYMMETRIC),
          new PartitionFault(PartitionFault.Cut.ONE_WAY),
          new PartitionFault(PartitionFault.Cut.BRIDGE),
          new PartitionFault(PartitionFault.Cut.FLAPPING),
          new PartitionFault(PartitionFault.Cut.ISOLATED));
  static final List<Fault> LINKS =
      List.of(new PacketLoss("packet-loss"), new SlowLink("slow-link"));
  static final List<Fault> BLOCKED_PORTS = BlockedPort.all();
  static final Fault MTU = new MtuBlackHole("mtu-black-hole");

  static final List<Fault> CALLS =
      List.of(
          new FailingCalls(
              "force-fails",
              List.of(
                  ShimRule.failOnce("syncs", ShimRule.EIO, "/data/"),
                  ShimRule.fail("syncs", ShimRule.EIO, "/data/raft/"),
                  ShimRule.fail("syncs", ShimRule.EIO, "/data/groups/")),
              true),
          new FailingCalls(
              "write-fails",
              List.of(
                  ShimRule.failOnce("writes", ShimRule.EIO, "/data/raft/"),
                  ShimRule.failOnce("writes", ShimRule.HALF_WRITTEN, "/data/raft/"),
                  ShimRule.failOnce("writes", ShimRule.ENOSPC, "/data/raft/"),
                  ShimRule.failOnce("writes", ShimRule.EIO, "/partitions/")),
              true),
          new FailingCalls(
              "read-fails",
              // A failed segment read counts as corruption, which a node repairs without exiting.
              List.of(new ShimRule("reads", ShimRule.EIO, 0, 0, 0, 200, "/state/")),
              true),
          new FailingCalls("slow-force", List.of(ShimRule.delay("syncs", 300, "/data/")), false));

  private FaultCatalog() {}

  static List<Fault> oldCopies() {
    return Arrays.stream(OldCopy.What.values()).<Fault>map(OldCopy::new).toList();
  }

  static List<Fault> corruptions() {
    List<Fault> all = new ArrayList<>();
    for (FileKind kind : FileKind.values()) {
      for (FileCorruption corruption : FileCorruption.values()) {
        all.add(new CorruptionFault(kind, corruption));
      }
    }
    return all;
  }
}
