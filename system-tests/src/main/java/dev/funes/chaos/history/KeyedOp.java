package dev.funes.chaos.history;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.funes.client.TopicPartition;
import java.util.List;
import java.util.stream.IntStream;

/**
 * An event of the compaction and transaction workloads. These have their own topics, which {@link
 * Plan} numbers, so that the other checks can rely on a record at every offset of theirs.
 */
public sealed interface KeyedOp extends WorkloadEvent {
  /** The transaction of a record that is sent without one. */
  long NO_TRANSACTION = 0;

  /** What a partition is for. */
  enum Kind {
    /** Gets keyed records and tombstones, in transactions or not. */
    COMPACTED,
    /** Keeps every record. Transactions write to it, and the copying groups read it. */
    INPUT,
    /** Holds the copies of the input that one group makes. The group has the topic's name. */
    COPY
  }

  /** A partition. Events name it by its index in {@link Plan#parts}. */
  record Part(String topic, int partition, Kind kind) {
    public TopicPartition name() {
      return new TopicPartition(topic, partition);
    }
  }

  /**
   * The first event.
   *
   * @param transactionWriters the clients that must commit, abort, fence and abandon transactions
   * @param readers the clients that must read during the run and at its end
   */
  record Plan(
      long nanos,
      List<Part> parts,
      long tombstoneRetentionMillis,
      List<String> transactionWriters,
      List<String> readers)
      implements KeyedOp {
    /** The numbers of the partitions of one kind. */
    public List<Integer> numbers(Kind kind) {
      return IntStream.range(0, parts.size())
          .filter(i -> parts.get(i).kind() == kind)
          .boxed()
          .toList();
    }

    /** The names of the copying groups. */
    public List<String> groups() {
      return numbers(Kind.COPY).stream().map(i -> parts.get(i).topic()).distinct().toList();
    }
  }

  /** Recorded before a record is sent. Ids of records and of transactions are unique in a run. */
  record Send(
      String writer, long nanos, long id, long transaction, int part, int key, boolean tombstone)
      implements KeyedOp {}

  /** A record was acknowledged. In a transaction, that does not mean that it is committed. */
  record Ack(long nanos, long id, long offset) implements KeyedOp {}

  /** A step towards the end of a transaction. */
  enum Phase {
    /** A commit is about to be requested. Without a later step, its outcome is unknown. */
    COMMITTING,
    /** A commit succeeded. */
    COMMITTED,
    /** The producer is about to abort, or has learned that the transaction was aborted. */
    ABORTED,
    /** Another producer has taken over the id, so a commit must fail. */
    FENCED,
    /** The producer leaves the transaction open, and nothing but the timeout ends it. */
    ABANDONED
  }

  /** A step of a transaction. */
  record Step(long nanos, String process, long transaction, Phase phase) implements KeyedOp {}

  /** An error from which a client recovered. */
  record Failed(long nanos, String process, String error, String message) implements KeyedOp {}

  /** A record that was read. It is not intact if its id, key and value do not belong together. */
  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  record Seen(long offset, long id, int key, boolean tombstone, boolean intact) {}

  /** When a read was made. */
  enum Scope {
    /** While the workload runs. */
    LIVE,
    /** Of a whole partition, after everything has ended. */
    FINAL
  }

  /**
   * Everything that a read-committed reader got from one offset up to another.
   *
   * @param node whose own replica was read; 0 if the client chose
   */
  record Read(
      long nanos,
      String process,
      Scope scope,
      int node,
      int part,
      long fromOffset,
      long nextOffset,
      List<Seen> records)
      implements KeyedOp {}

  /** The stable offset and the end offset of a partition. */
  record PartEnd(int part, long stableOffset, long endOffset) {}

  /** A group's committed offset, or -1, and whether a transaction still holds another one. */
  record GroupOffset(String group, int part, long offset, boolean pending) {}

  /**
   * The state of the cluster after the clients have stopped and transactions had time to expire.
   *
   * @param unfinished the transactions that are open, committing or aborting
   */
  record Ending(long nanos, List<String> unfinished, List<PartEnd> ends, List<GroupOffset> offsets)
      implements KeyedOp {}

  /** The digest of all batches in the files of a stopped node's replica. */
  record Stored(long nanos, int node, int part, long endOffset, String sha256) implements KeyedOp {}
}
