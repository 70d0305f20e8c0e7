package dev.funes.kafkaclients;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.LogPosition;
import dev.funes.client.MirrorInfo;
import dev.funes.record.Compression;
import dev.funes.record.LogRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * A mirror whose one partition starts above 2^32, and has gaps before, inside and after its
 * batches.
 */
final class MirrorWithGaps {
  private static final long START = (1L << 32) + 5;

  /** More than one batch or segment can cover. */
  private static final long WIDE_GAP = 3_000_000_000L;

  /** A batch is compressed only if that makes it smaller. */
  private static final String PADDING = "x".repeat(200);

  private final String servers;
  private final MirrorInfo mirror;
  private final List<String> lines = new ArrayList<>();
  private long end = START;

  MirrorWithGaps(Admin admin, String servers, String name, List<Compression> codecs) {
    this.servers = servers;
    mirror = admin.mirrors().create(name, "test", name, List.of(START));
    admin.mirrors().append(mirror, 0, 0, List.of(), START);
    admin.trimTopic(name, new LogPosition.End(), false);
    codecs.forEach(codec -> append(codec, 100_003, 2, 3, 7, 100_000));
    append(Compression.NONE, 2 * WIDE_GAP, WIDE_GAP);
  }

  /**
   * Advances the end offset by {@code offsets}, with records at these distances from the former
   * end.
   */
  void append(Compression codec, long offsets, long... distances) {
    List<LogRecord> records = new ArrayList<>();
    for (long distance : distances) {
      String key = "key-" + lines.size();
      records.add(
          new LogRecord(
              end + distance,
              System.currentTimeMillis(),
              key.getBytes(UTF_8),
              PADDING.getBytes(UTF_8),
              List.of()));
      lines.add((end + distance) + " " + key);
    }
    try (Admin copier =
        Admin.open(ClientConfig.builder().servers(servers).compression(codec).build())) {
      copier.mirrors().append(mirror, 0, end, records, end + offsets);
    }
    end += offsets;
  }

  long end() {
    return end;
  }

  /** Returns each record as "offset key". */
  List<String> lines() {
    return lines;
  }
}
