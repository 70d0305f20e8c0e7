package dev.funes.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OldRaftLogTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"-1, 0", "42766, 0", "42767, 10000", "65000, 30000", "200000, 60000"})
  void dropsSmallFilesThatEnd32768EntriesBeforeTheCheckpoint(long checkpoint, long firstKept)
      throws IOException {
    SortedMap<Long, Path> log = new TreeMap<>();
    for (long first = 0; first <= 60_000; first += 10_000) {
      log.put(first, Files.writeString(directory.resolve("log_" + first), "entries"));
    }
    SortedMap<Long, Path> all = new TreeMap<>(log);

    OldRaftLog.drop(directory, log, checkpoint);

    assertThat(log).isEqualTo(all.tailMap(firstKept));
    assertThat(all.values()).filteredOn(Files::exists).containsExactlyElementsOf(log.values());
  }
}
