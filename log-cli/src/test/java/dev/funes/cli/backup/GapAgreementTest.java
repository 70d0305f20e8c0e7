package dev.funes.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.replication.backup.OffsetGap;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GapAgreementTest {
  private static final long BILLION = 1_000_000_000;
  private static final List<Integer> ALL = List.of(1, 2, 3);

  private final StringWriter warnings = new StringWriter();
  @TempDir Path directory;
  private ObjectStore store;
  private long backupMillis = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
  private Duration later = Duration.ZERO;

  @BeforeEach
  void open() {
    store = new StoreSettings.Directory(directory).open();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aNodeThatIsRestoredDaysLaterGetsTheSameGap() throws IOException {
    OffsetGap first = restore("a", null, List.of(1));
    later = Duration.ofDays(3);

    assertThat(agreement("a", null, List.of(2)).propose()).isEqualTo(first);
    assertThat(agreement("a", null, List.of(1)).propose())
        .as("one node cannot have served clients")
        .isEqualTo(first);
    later = Duration.ofDays(8);
    assertThat(agreement("a", null, List.of(2)).propose().offsets()).isGreaterThan(first.offsets());
  }

  @Test
  void eachRestoreOfAVeryOldBackupExceedsTheLast() throws IOException {
    backupMillis -= Duration.ofDays(100).toMillis();
    OffsetGap first = restore("a", null, ALL);
    OffsetGap second = restore("a", null, ALL);

    assertThat(first.offsets()).isEqualTo(OffsetGap.OFFSETS_MAX);
    assertThat(second.offsets()).isEqualTo(first.offsets() + BILLION);
    assertThat(second.ids()).isEqualTo(first.ids() + 10_000);
  }

  @Test
  void theGapsOfDescendantsAddUp() throws IOException {
    restore("a", 5 * BILLION, ALL);
    EarlierGaps.of(store, "copy", "2", 0).note(new OffsetGap(7 * BILLION), "b", 1);

    assertThat(agreement("c", null, ALL).propose().offsets()).isEqualTo(13 * BILLION);
    assertThatThrownBy(() -> agreement("a", 5 * BILLION, ALL).propose())
        .hasMessageContaining("must be at least 13000000000");
    assertThat(agreement("a", 0L, ALL).propose()).isEqualTo(OffsetGap.NONE);
  }

  @Test
  void aRestoreBeforeTheBackupDoesNotCount() throws IOException {
    restore("a", 5 * BILLION, ALL);
    backupMillis = System.currentTimeMillis() + 1_000;

    assertThat(agreement("b", null, ALL).propose().offsets()).isLessThan(2 * BILLION);
  }

  @Test
  void anOvertakenReservationIsNotJoined() throws IOException {
    restore("a", 2 * BILLION, List.of(1));
    OffsetGap served = restore("b", null, ALL);

    assertThat(agreement("a", null, List.of(2)).propose().offsets())
        .isEqualTo(served.offsets() + BILLION);
  }

  @Test
  void aStoreThatRejectsNotesServesOnlyARestoreThatNeedsNone() throws IOException {
    Files.createFile(directory.resolve("restores"));

    assertThatThrownBy(() -> restore("a", null, List.of(1)))
        .hasMessageContaining("give every node --offset-gap 1360");
    assertThat(restore("a", BILLION, List.of(1)).offsets()).isEqualTo(BILLION);
    assertThat(restore("a", null, ALL).offsets()).isGreaterThan(BILLION);
    assertThat(warnings.toString()).contains("cannot note the offset gap");
    backupMillis -= Duration.ofDays(100).toMillis();
    assertThatThrownBy(() -> restore("a", null, ALL)).hasMessageContaining("cannot reserve");
  }

  private OffsetGap restore(String name, Long given, List<Integer> nodes) throws IOException {
    GapAgreement agreement = agreement(name, given, nodes);
    OffsetGap gap = agreement.reserve();
    for (int node : nodes) {
      agreement.complete(gap, node, new PrintWriter(warnings, true));
    }
    return gap;
  }

  private GapAgreement agreement(String name, Long given, List<Integer> nodes) {
    return new GapAgreement(
        EarlierGaps.of(store, "shop", "1", backupMillis),
        new GapOption(given),
        name,
        nodes,
        ALL.size(),
        InstantSource.offset(InstantSource.system(), later));
  }
}
