package dev.funes.gateway;

import java.util.UUID;

/**
 * How a client consumes a queue.
 *
 * @param exclusive true to fail with IN_USE if the queue has a consumer, and to keep others out
 * @param priority it gets messages only while the consumers with a higher one have no room
 * @param keepsLeases true if the listener enforces the timeout, with {@link HeldMessages}.
 *     Otherwise the queue delivers a message again when its lease ends
 * @param id distinguishes it from all other consumers. The gateway sets it
 */
public record ConsumerOptions(boolean exclusive, int priority, boolean keepsLeases, String id) {
  public ConsumerOptions(boolean exclusive, int priority, boolean keepsLeases) {
    this(exclusive, priority, keepsLeases, "");
  }

  public ConsumerOptions withNewId() {
    return new ConsumerOptions(exclusive, priority, keepsLeases, UUID.randomUUID().toString());
  }

  public static ConsumerOptions of(boolean exclusive) {
    return new ConsumerOptions(exclusive, 0, false);
  }
}
