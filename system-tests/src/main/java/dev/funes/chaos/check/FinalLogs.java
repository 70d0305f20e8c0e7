package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The log of every replica of every partition, as returned by the final reads of a run. */
final class FinalLogs {
  /** Placeholder key of a corrupt record. */
  static final long CORRUPT = -2;

  /**
   * One replica's record keys by offset. Offsets that retention deleted before the final read are
   * filled in from earlier reads, and count as corrupt if those disagree.
   */
  static final class Log {
    final int node;
    final LongColumn keys = new LongColumn();
    long startOffset = Long.MAX_VALUE;
    long endOffset;

    Log(int node) {
      this.node = node;
    }

    private void add(Op.Read read) {
      startOffset = Math.min(startOffset, read.fromOffset());
      endOffset = Math.max(endOffset, read.nextOffset());
      ReadQueries.forEach(read, keys::set);
      read.bad().forEach(bad -> keys.set(bad.offset(), CORRUPT));
    }

    private void addSeen(Op.Read read) {
      if (read.fromOffset() < startOffset) {
        ReadQueries.forEach(
            read,
            (offset, key) -> {
              if (offset < startOffset) {
                long known = keys.at(offset);
                keys.set(offset, known == LongColumn.NONE || known == key ? key : CORRUPT);
              }
            });
      }
    }

    /** Returns whether retention has deleted an offset. */
    boolean isDeleted(long offset) {
      return offset < startOffset;
    }
  }

  private final SortedMap<Integer, SortedMap<Integer, Log>> logs = new TreeMap<>();

  private FinalLogs() {}

  static FinalLogs of(History history) {
    FinalLogs all = new FinalLogs();
    for (Op op : history.ops()) {
      if (op instanceof Op.Read read && read.reader() == Op.Reader.FINAL) {
        all.logs
            .computeIfAbsent(read.part(), _ -> new TreeMap<>())
            .computeIfAbsent(read.node(), Log::new)
            .add(read);
      }
    }
    for (Op op : history.ops()) {
      if (op instanceof Op.Read read && read.reader() != Op.Reader.FINAL) {
        all.replicas(read.part()).forEach(log -> log.addSeen(read));
      }
    }
    return all;
  }

  /** The partitions that were read. */
  Collection<Integer> parts() {
    return logs.keySet();
  }

  /** The replicas of a partition that were read. */
  Collection<Log> replicas(int part) {
    SortedMap<Integer, Log> replicas = logs.get(part);
    return replicas == null ? List.of() : replicas.values();
  }

  /** Returns a partition's log start offset, or 0 if it was not read. */
  long startOffset(int part) {
    Log log = longest(part);
    return log == null ? 0 : log.startOffset;
  }

  /** Returns the longest replica, or null if none was read. */
  @Nullable Log longest(int part) {
    Log longest = null;
    for (Log log : replicas(part)) {
      if (longest == null || log.endOffset > longest.endOffset) {
        longest = log;
      }
    }
    return longest;
  }
}
