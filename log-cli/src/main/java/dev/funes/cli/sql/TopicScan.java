package dev.funes.cli.sql;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.FilterCounts;
import dev.funes.client.OffsetOutOfRangeException;
import dev.funes.client.Replay;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import dev.funes.record.SchemaHeader;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One pass over a topic, in chunks that are decoded on demand. One thread at a time may use it. */
final class TopicScan implements AutoCloseable {
  private static final int CHUNK_BYTES_MAX = 2 << 20;

  private final TopicSource source;
  private final QueryMonitor monitor;
  private final Replay replay;
  private long records;
  private final QueryMonitor.Registration cancellation;
  private final List<ConsumedRecord> chunk = new ArrayList<>();
  private final Map<SchemaHeader, PartChunk> parts = new EnumMap<>(SchemaHeader.class);
  private final Map<SchemaHeader, Problems> problems = new EnumMap<>(SchemaHeader.class);

  /** The keys or values that could not be decoded. */
  record Problems(long count, String first) {}

  TopicScan(TopicSource source, QueryMonitor monitor) {
    this.source = source;
    this.monitor = monitor;
    this.replay = source.replays().apply(source.range());
    this.cancellation = monitor.onCancel(replay::stop);
  }

  /** Reads the next chunk, which is empty at the end. */
  List<ConsumedRecord> next(long rowsMax) {
    chunk.clear();
    parts.clear();
    long bytes = 0;
    while (chunk.size() < rowsMax && bytes < CHUNK_BYTES_MAX && hasNext()) {
      chunk.add(replay.next());
      bytes += size(chunk.getLast().record());
    }
    records += chunk.size();
    monitor.throwIfCancelled(); // A stopped replay looks like a complete one.
    monitor.count(
        source.topic() + " " + source.percentAt(replay.position()) + "%", chunk.size(), bytes);
    return chunk;
  }

  private boolean hasNext() {
    try {
      return replay.hasNext();
    } catch (OffsetOutOfRangeException e) {
      if (e.isTopicRecreated()) {
        throw e;
      }
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "offset %d of %s/%d was removed before the query read it; use a later --from"
              .formatted(e.requestedOffset(), source.topic(), e.partition().partition()),
          null,
          e);
    }
  }

  private static long size(LogRecord record) {
    long bytes = length(record.key()) + length(record.value());
    for (Header header : record.headers()) {
      bytes += header.name().length() + length(header.value());
    }
    return bytes;
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  /** Decodes the keys or the values of the chunk. */
  PartChunk part(PartSource part) {
    return parts.computeIfAbsent(part.which(), _ -> new PartChunk(source, part, chunk));
  }

  /** Call it once the columns of a chunk are read. */
  void countProblems() {
    parts.forEach((which, part) -> {
      var found = part.problems();
      var first = found.firstEntry();
      if (first != null) {
        ConsumedRecord record = chunk.get(first.getKey());
        String example = place(record) + ": " + first.getValue();
        problems.merge(
            which,
            new Problems(found.size(), example),
            (earlier, later) -> new Problems(earlier.count() + later.count(), earlier.first()));
      }
    });
    if (problems.containsKey(SchemaHeader.KEY)
        && source.keys().isHidden()
        && (source.query().uses().isOperand("key") || source.query().usesKeyFields())) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "cannot decode the keys of %s without DESCRIBE on subject %s"
              .formatted(source.topic(), source.keys().subject()),
          "--key and --filter do not need it",
          null);
    }
  }

  Optional<Problems> problems(SchemaHeader which) {
    return Optional.ofNullable(problems.get(which));
  }

  static String place(ConsumedRecord record) {
    return "offset %d of partition %d".formatted(record.offset(), record.partition());
  }

  long records() {
    return records;
  }

  FilterCounts filterCounts() {
    return replay.filterCounts();
  }

  @Override
  public void close() {
    cancellation.close();
    replay.close();
  }
}
