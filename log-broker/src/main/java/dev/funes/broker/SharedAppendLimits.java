package dev.funes.broker;

import dev.funes.cluster.Topic;

/** What {@link LogApi#appendShared} accepts. */
public final class SharedAppendLimits {
  /** The most targets of a request. */
  public static final int TARGETS_MAX = 5_000;

  /** The most records of all targets of a request together. */
  public static final int INDEXES_MAX = 1 << 16;

  /** The leader spreads a request whose batches are larger in total over several Raft entries. */
  public static final int QUICK_BYTES_MAX = 16 << 20;

  private SharedAppendLimits() {}

  /** False if the topic changes or inspects its batches, and so needs ordinary appends. */
  public static boolean accepts(Topic topic) {
    return topic.schemaSubject() == null
        && topic.compression() == null
        && !topic.usesLogAppendTime()
        && !topic.isCompacted();
  }
}
