package dev.funes.client;

import dev.funes.proto.v1.PeekQueueResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One page of the waiting and delayed records of a queue. Immutable. */
public final class PeekPage {
  private final PeekQueueResponse message;

  PeekPage(PeekQueueResponse message) {
    this.message = message;
  }

  /** Returns the topic that the queue reads. */
  public String topic() {
    return message.getTopic();
  }

  /** Returns the records, sorted by partition and offset. */
  public List<PeekedRecord> records() {
    return message.getRecordsList().stream().map(PeekedRecord::new).toList();
  }

  /** Returns where to continue, or null at the end of the queue. */
  public @Nullable QueuePosition next() {
    return message.hasNext() ? QueuePosition.of(message.getNext()) : null;
  }

  @Override
  public String toString() {
    return "PeekPage[records=%s, next=%s]".formatted(records(), next());
  }
}
