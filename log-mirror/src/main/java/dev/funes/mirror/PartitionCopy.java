package dev.funes.mirror;

import dev.funes.client.FunesException;
import dev.funes.client.MirrorAdmin;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicPartition;
import dev.funes.record.LogRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The copying of one partition, from a checked position until the first failure. Thread-safe. */
final class PartitionCopy {
  private final MirrorInfo mirror;
  private final TopicPartition partition;
  private volatile long end;
  private volatile boolean ended;
  private volatile @Nullable String error;

  PartitionCopy(MirrorInfo mirror, TopicPartition partition, long end) {
    this.mirror = mirror;
    this.partition = partition;
    this.end = end;
  }

  MirrorInfo mirror() {
    return mirror;
  }

  TopicPartition partition() {
    return partition;
  }

  /** The end offset that the target has acknowledged. */
  long end() {
    return end;
  }

  /** Returns false if the copy has ended. One thread at a time appends. */
  boolean append(MirrorAdmin target, List<LogRecord> records, long to) {
    if (ended) {
      return false;
    }
    try {
      target.append(mirror, partition.partition(), end, records, to);
      end = to;
      return true;
    } catch (FunesException e) {
      fail(e);
      return false;
    }
  }

  void fail(FunesException failure) {
    if (MirrorTarget.isTemporary(failure)) {
      abandon();
    } else {
      stop("cannot copy from offset " + end + ": " + failure.getMessage());
    }
  }

  /** Ends this copy. The partition is checked again, and continues from the target's end offset. */
  void abandon() {
    ended = true;
  }

  /** Ends the copying of the partition in this process. */
  void stop(String reason) {
    error = reason;
    ended = true;
  }

  boolean isRunning() {
    return !ended;
  }

  @Nullable String error() {
    return error;
  }
}
