package dev.funes.state;

/** Visits the producers of a Raft group. */
@FunctionalInterface
public interface ProducerVisitor {
  /** Visits one producer of one partition. Must not write to the state that is being scanned. */
  void visit(long topicId, int partition, long producerId, ProducerState state);
}
