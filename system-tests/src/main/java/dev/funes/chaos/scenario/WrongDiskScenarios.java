package dev.funes.chaos.scenario;

import dev.funes.chaos.fault.Fault;
import dev.funes.chaos.fault.WrongDisk;
import dev.funes.chaos.knownbad.KnownBad;
import java.util.List;

/** The scenarios in which nodes start on the wrong disks. */
final class WrongDiskScenarios {
  private static final Fault EMPTY = new WrongDisk(WrongDisk.Kind.EMPTY);

  private WrongDiskScenarios() {}

  static Scenario all() {
    return of(
        "wrong-disk",
        "a majority starts on empty disks, or one node on an older copy of its disk",
        List.of(EMPTY, new WrongDisk(WrongDisk.Kind.OLDER)),
        4);
  }

  static Scenario withoutIdentity() {
    return of(KnownBad.NO_IDENTITY.command(), KnownBad.NO_IDENTITY.text(), List.of(EMPTY), 1);
  }

  private static Scenario of(String name, String text, List<Fault> faults, int count) {
    return new Scenario(
        name,
        text,
        faults,
        true,
        count,
        8_000,
        4_000,
        Scenarios.LIMITS,
        ScenarioLoads.STANDARD,
        ScenarioOptions::withLargeDisks);
  }
}
