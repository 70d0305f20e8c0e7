package dev.funes.chaos.history;

import java.util.List;

/**
 * The Kafka clients of a run. The checks require progress from each of them.
 *
 * @param producers their ids
 * @param readers the process names of the consumers that have no group
 * @param groups the ids of the consumer groups
 */
public record KafkaPlan(List<Integer> producers, List<String> readers, List<String> groups) {
  /** A run without Kafka clients. */
  public static final KafkaPlan NONE = new KafkaPlan(List.of(), List.of(), List.of());

  public KafkaPlan {
    producers = List.copyOf(producers);
    readers = List.copyOf(readers);
    groups = List.copyOf(groups);
  }

  /** Whether a Kafka client performed the operation. */
  public boolean performed(Op op) {
    return switch (op) {
      case Op.Write write -> producers.contains(write.producer());
      case Op.Read read -> readers.contains(read.process()) || groups.contains(read.group());
      case Op.End end -> readers.contains(end.process());
      case Op.Commit commit -> groups.contains(commit.group());
      case Op.Ownership ownership -> groups.contains(ownership.group());
      default -> false;
    };
  }
}
