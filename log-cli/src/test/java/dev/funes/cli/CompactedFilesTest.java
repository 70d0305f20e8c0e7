package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.log.LogSettings;
import dev.funes.log.PartitionLog;
import dev.funes.log.StagedSegment;
import dev.funes.record.Compression;
import dev.funes.record.Filler;
import dev.funes.record.Marker;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code funes dump} and {@code funes verify} on a filler, two transactions and their markers. */
class CompactedFilesTest {
  @TempDir Path directory;

  @BeforeEach
  void write() throws IOException {
    try (PartitionLog log = PartitionLog.create(directory, LogSettings.DEFAULTS)) {
      log.append(batch("replaced"), 1, 0);
      log.append(batch("replaced"), 1, 0);
      StagedSegment staged = log.stage(0);
      staged.append(Filler.of(0, 2, 1));
      log.swap(staged, 2, 41, 0, 0);
      for (boolean commit : List.of(true, false)) {
        ByteBuffer batch = batch(commit ? "committed" : "aborted");
        log.append(RecordBatch.at(batch, 0).withTransaction(7, (short) 0, 0), 1, 0);
        log.append(Marker.of(7, (short) 0, commit, 5), 1, 0);
      }
    }
  }

  private static ByteBuffer batch(String value) {
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 1 << 10);
    builder.append(5, "key".getBytes(UTF_8), value.getBytes(UTF_8), List.of());
    return builder.build();
  }

  @Test
  void dumpNamesFillersMarkersAndGenerations() {
    assertThat(run("dump").succeeded().text())
        .containsSubsequence(
            "(filler, generation 41)", "(transactional)", "(commit marker)", "(abort marker)");
    assertThat(run("dump", "-f", "json").succeeded().text())
        .containsSubsequence(
            "\"kind\":\"filler\",\"transactional\":false,\"generation\":41",
            "\"kind\":\"data\",\"transactional\":true,\"generation\":0",
            "\"kind\":\"commit\"",
            "\"kind\":\"abort\"");
    assertThat(run("dump", "--records").succeeded().lines())
        .satisfiesExactly(
            line -> assertThat(line).endsWith("committed"),
            line -> assertThat(line).endsWith("aborted"));
  }

  @Test
  void verifyCountsFillersAndMarkersApartFromRecords() {
    assertThat(run("verify").succeeded().text())
        .contains(
            "offsets 0 to 6",
            "records: 2, compacted segments: 1, fillers: 1, transaction markers: 2");
    assertThat(run("verify", "-f", "json").succeeded().text())
        .contains("\"rewrittenSegments\":1", "\"records\":2,\"fillers\":1,\"markers\":2");
  }

  @Test
  void verifyFindsCorruptionInADirectoryWithOnlyARewrittenSegment() throws IOException {
    Files.delete(directory.resolve("00000000000000000000.log"));
    Files.delete(directory.resolve("00000000000000000002.log"));
    Path file = directory.resolve("00000000000000000000.41.log");
    byte[] bytes = Files.readAllBytes(file);
    bytes[26] ^= 1;
    Files.write(file, bytes);

    Cli.Result result = run("verify");
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.text()).contains(file + " at byte 0: batch checksum mismatch");
  }

  private Cli.Result run(String... args) {
    List<String> all = new ArrayList<>(List.of(args));
    all.add(directory.toString());
    return Cli.runExactly(new byte[0], all.toArray(String[]::new));
  }
}
