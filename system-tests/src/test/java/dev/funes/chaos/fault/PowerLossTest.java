package dev.funes.chaos.fault;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.funes.chaos.cluster.ImageDisk;
import dev.funes.chaos.cluster.MachineCapabilities;
import dev.funes.chaos.cluster.RunLeftovers;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A power loss discards unsynced data, and the canary detects when it does not. Root only. */
@Tag("slow")
class PowerLossTest {
  @TempDir Path directory;

  @Test
  void losesOnlyUnsyncedData() throws IOException {
    try (RunLeftovers leftovers = RunLeftovers.begin(name())) {
      ImageDisk disk = disk(leftovers);
      PowerLossCanary canary = PowerLossCanary.place(disk.mount());
      canary.writeUnsynced();
      disk.powerOff();
      disk.powerOn();

      assertThatCode(canary::verify).doesNotThrowAnyException();
    }
  }

  @Test
  void aCleanUnmountLeavesNoEvidence() throws IOException {
    try (RunLeftovers leftovers = RunLeftovers.begin(name())) {
      ImageDisk disk = disk(leftovers);
      PowerLossCanary canary = PowerLossCanary.place(disk.mount());
      canary.writeUnsynced();
      disk.powerOn(); // a clean unmount flushes everything

      assertThatThrownBy(canary::verify).isInstanceOf(NoEvidenceException.class);
    }
  }

  private ImageDisk disk(RunLeftovers leftovers) throws IOException {
    assumeTrue(
        MachineCapabilities.probe(directory, name()).images(), "no file systems in files here");
    ImageDisk disk =
        new ImageDisk(directory.resolve("disk.img"), directory.resolve("disk"), 8, leftovers);
    disk.open();
    return disk;
  }

  private static String name() {
    return "t" + ProcessHandle.current().pid();
  }
}
