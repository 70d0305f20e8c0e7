package dev.funes.replication.command;

import dev.funes.cluster.PartitionId;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Appends batches to several partitions, and carries each record once (ADR 103). Each batch
 * succeeds or fails on its own, so the outcome is {@link Outcome.Each}.
 *
 * @param records one validated, uncompressed batch with the records of all targets
 */
public record AppendShared(Records records, List<Target> targets) implements Command {
  /** An index has 16 bits. */
  public static final int RECORDS_MAX = 1 << 16;

  public AppendShared {
    targets = List.copyOf(targets);
  }

  /** Where the records are. */
  public sealed interface Records {}

  /** In this command. */
  public record Inline(ByteBuffer batch) implements Records {}

  /**
   * In earlier {@link Command.BatchPart}s.
   *
   * @param isLastUse false if a later command needs them too
   */
  public record InParts(long batchId, int sizeBytes, boolean isLastUse) implements Records {}

  /**
   * One batch of an idempotent producer.
   *
   * @param sizeBytes its approximate size, for limits and scheduling
   * @param indexes the positions of its records among the shared ones
   */
  public record Target(
      PartitionId partition,
      long producerId,
      short producerEpoch,
      int baseSequence,
      int sizeBytes,
      List<Integer> indexes) {}

  /** Returns the approximate bytes that each replica writes to its segments. */
  public long writtenBytes() {
    return targets.stream().mapToLong(Target::sizeBytes).sum();
  }
}
