package dev.funes.chaos.history;

import java.util.List;

/** An operation or event of a run. Times are nanoseconds since the run began ({@link RunClock}). */
public sealed interface Op
    permits WorkloadEvent,
        Op.Write,
        Op.Read,
        Op.End,
        Op.Commit,
        Op.Committed,
        Op.Reset,
        Op.Ownership,
        Op.Fault,
        Op.Mark,
        Op.Sample,
        Op.Replica,
        Op.Files {
  /** The end time of an operation whose completion was never observed. */
  long NEVER = Long.MAX_VALUE;

  /** When it began. */
  long invokedNanos();

  /** When it ended, or {@link #NEVER}. */
  long endedNanos();

  /**
   * A send of records with consecutive sequence numbers to one partition. If it succeeded, their
   * offsets are consecutive too.
   *
   * @param part the partition number
   * @param producer identifies the writer, with the epoch; sequences start at 0 in each partition
   * @param firstOffset -1 unless the outcome is {@link OpOutcome#OK}
   * @param error empty if there was none
   */
  record Write(
      String process,
      long invokedNanos,
      long endedNanos,
      OpOutcome outcome,
      int part,
      int producer,
      int epoch,
      long firstSeq,
      int count,
      long firstOffset,
      String error)
      implements Op {}

  /** The kind of reader. */
  enum Reader {
    /** A reader without a group. */
    FREE,
    /** A member of a consumer group. */
    GROUP,
    /** The final read, after all faults have healed. */
    FINAL
  }

  /**
   * A read of a range of one partition.
   *
   * @param node the node whose local replica was read; 0 for any
   * @param group the reader's consumer group, or empty
   * @param fromOffset the start of this read
   * @param nextOffset the start of the next read
   * @param endOffset the end offset that the node reported, or -1
   * @param runs triples of offset, {@link RecordKey} and count, each for records with consecutive
   *     offsets and sequences
   * @param bad the records that match no write
   */
  @SuppressWarnings("ArrayRecordComponent") // Reads are never compared for equality.
  record Read(
      String process,
      long invokedNanos,
      long endedNanos,
      Reader reader,
      int node,
      String group,
      int part,
      long fromOffset,
      long nextOffset,
      long endOffset,
      long[] runs,
      List<BadRecord> bad)
      implements Op {}

  /** A record that is corrupt or does not belong here. */
  record BadRecord(long offset, String problem) {}

  /** An end offset request to a node, which consults the leader. */
  record End(String process, long invokedNanos, long endedNanos, int node, int part, long endOffset)
      implements Op {}

  /** An offset commit by a group member. */
  record Commit(
      String process,
      long invokedNanos,
      long endedNanos,
      OpOutcome outcome,
      String group,
      String member,
      long generation,
      int part,
      long offset,
      String error)
      implements Op {}

  /** A read of a group's committed offset, which is -1 if there was none. */
  record Committed(
      String process, long invokedNanos, long endedNanos, String group, int part, long offset)
      implements Op {}

  /** An operator's reset of a group's committed offset. */
  record Reset(
      String process,
      long invokedNanos,
      long endedNanos,
      OpOutcome outcome,
      String group,
      int part,
      long offset)
      implements Op {}

  /** A change of partition ownership. */
  enum Change {
    /** The member starts reading the partition. */
    GAINED,
    /** The member has released the partition, so it may be reassigned. */
    RELEASED,
    /** The partition was revoked without the member's knowledge. */
    LOST
  }

  /** A member of a consumer group takes or leaves a partition. */
  record Ownership(
      String process,
      long invokedNanos,
      Change change,
      String group,
      String member,
      long generation,
      int part,
      long position)
      implements Op {
    @Override
    public long endedNanos() {
      return invokedNanos;
    }
  }

  /**
   * A fault, from injection to healing.
   *
   * @param targets such as "node 2"
   * @param evidence proof that it took effect; an empty string fails the run
   */
  record Fault(
      long id,
      String name,
      List<String> targets,
      FaultImpact impact,
      long invokedNanos,
      long endedNanos,
      String evidence)
      implements Op {}

  /** A run-wide event; see {@link NemesisLog#mark}. */
  record Mark(long invokedNanos, String name, String detail) implements Op {
    @Override
    public long endedNanos() {
      return invokedNanos;
    }
  }

  /**
   * The resource usage of a node's process. Unknown amounts are -1.
   *
   * @param heapBytes measured after a full GC if {@code settled}
   * @param nativeBytes off-heap memory: buffers, threads, code and libraries
   * @param settled true if the cluster was healthy and a full GC preceded the sample
   * @param pid changes with each restart; 0 if unknown
   * @param extraDiskBytes the size of the extra workloads' topics, which diskBytes excludes
   * @param young true if the process had started too recently to be compared with older ones
   * @param mallocBytes the native memory that is allocated with malloc and not yet freed, without
   *     that of the JIT compilers
   */
  record Sample(
      long invokedNanos,
      int node,
      long heapBytes,
      long descriptors,
      long threads,
      long nativeBytes,
      long diskBytes,
      boolean settled,
      long pid,
      long extraDiskBytes,
      boolean young,
      long mallocBytes)
      implements Op {
    /** A sample of a process that is not young, in a run without extra workloads. */
    public Sample(
        long invokedNanos,
        int node,
        long heapBytes,
        long descriptors,
        long threads,
        long nativeBytes,
        long diskBytes,
        boolean settled,
        long pid) {
      this(
          invokedNanos,
          node,
          heapBytes,
          descriptors,
          threads,
          nativeBytes,
          diskBytes,
          settled,
          pid,
          0,
          false,
          -1);
    }

    @Override
    public long endedNanos() {
      return invokedNanos;
    }
  }

  /**
   * A digest of a replica.
   *
   * @param source "fetch" for a running node, "files" for a stopped one
   * @param sha256 covers the offset and bytes of every batch from the start offset to the end
   *     offset
   * @param bytes the total size of these batches, or -1
   * @param pieces digests of chunks, for comparing replicas with different start offsets; empty in
   *     old histories
   */
  record Replica(
      long invokedNanos,
      int node,
      int part,
      String source,
      long startOffset,
      long endOffset,
      String sha256,
      long bytes,
      List<Piece> pieces)
      implements Op {
    public Replica {
      pieces = List.copyOf(pieces);
    }

    @Override
    public long endedNanos() {
      return invokedNanos;
    }
  }

  /**
   * A chunk of a replica: the batches with base offsets between two multiples of {@link #OFFSETS}.
   *
   * @param firstOffset the base offset of the first batch
   * @param endOffset the offset after the last batch
   * @param sha256 their digest, in hexadecimal
   */
  record Piece(long firstOffset, long endOffset, String sha256) {
    /** The number of offsets per chunk. */
    public static final int OFFSETS = 500;
  }

  /** The result of verifying a stopped node's files. */
  record Files(long invokedNanos, int node, boolean clean, String report) implements Op {
    @Override
    public long endedNanos() {
      return invokedNanos;
    }
  }
}
