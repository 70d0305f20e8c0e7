package dev.funes.gateway;

import dev.funes.proto.v1.ConsumerSummary;
import java.util.UUID;

/**
 * How a client consumes a queue.
 *
 * @param exclusive true to fail with IN_USE if the queue has a consumer, and to keep others out
 * @param priority it gets messages only while the consumers with a higher one have no room
 * @param keepsLeases true if the listener enforces the timeout, with {@link HeldMessages}.
 *     Otherwise the queue delivers a message again when its lease ends
 * @param selector a JMS selector that replaces the stream's for a competing consumer; or empty
 * @param id distinguishes it from all other consumers. The gateway sets it
 */
public record ConsumerOptions(
    boolean exclusive,
    int priority,
    boolean keepsLeases,
    StreamOptions stream,
    String selector,
    String id) {
  public ConsumerOptions(boolean exclusive, int priority, boolean keepsLeases) {
    this(exclusive, priority, keepsLeases, StreamOptions.NONE, "", "");
  }

  public ConsumerOptions withStream(StreamOptions changed) {
    return new ConsumerOptions(exclusive, priority, keepsLeases, changed, selector, id);
  }

  public ConsumerOptions withSelector(String changed) {
    return new ConsumerOptions(exclusive, priority, keepsLeases, stream, changed, id);
  }

  /** True if the consumer reads from an offset, and takes no message from its queue. */
  public boolean browses() {
    return stream.offset() != null;
  }

  public ConsumerOptions withNewId() {
    return new ConsumerOptions(
        exclusive, priority, keepsLeases, stream, selector, UUID.randomUUID().toString());
  }

  /** Returns the consumer's entry in the list of its connection. */
  public ConsumerSummary describe(String queue, MessageSink sink) {
    return sink.describe().toBuilder()
        .setQueue(queue)
        .setExclusive(exclusive)
        .setPriority(priority)
        .setId(id)
        .build();
  }

  public static ConsumerOptions of(boolean exclusive) {
    return new ConsumerOptions(exclusive, 0, false);
  }
}
