package dev.funes.gateway;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The messages that an AMQP channel or a STOMP connection has received and not settled. Not
 * thread-safe.
 *
 * <p>Their leases can end without the client's knowledge, for example while its node is cut off
 * from the queue's leader. The client must not get such a message again, because it is still
 * working on it.
 */
public final class HeldMessages {
  /** A channel may hold this many, whatever the others hold. */
  static final int RESERVED = 1_000;

  private static final int HEAP_BYTES = 350;

  private record Held(ReceivedMessage message, long sinceMillis, long timeoutMillis) {
    long deadlineMillis() {
      return sinceMillis + Math.min(timeoutMillis, Long.MAX_VALUE / 2);
    }
  }

  private final HoldingLimits limits;
  private final Map<ReceivedMessage.Position, Held> held = new HashMap<>();

  /** No message times out earlier. */
  private long checkMillis = Long.MAX_VALUE;

  public HeldMessages(HoldingLimits limits) {
    this.limits = limits;
  }

  /**
   * Returns true if the client holds this message already. The caller then neither sends nor
   * settles the copy.
   */
  public boolean absorb(ReceivedMessage copy) {
    Held first = held.isEmpty() ? null : held.get(copy.position());
    if (first != null) {
      first.message.merge(copy);
    }
    return first != null;
  }

  /** Adds a message that was not {@linkplain #absorb absorbed}. */
  public void add(ReceivedMessage message) {
    Held added = new Held(message, nowMillis(), message.timeoutMillis(limits.timeoutMillis));
    checkMillis = Math.min(checkMillis, added.deadlineMillis());
    if (held.put(message.position(), added) == null && held.size() > RESERVED) {
      limits.sharedRoom.decrementAndGet();
    }
  }

  /** Call it before the message is settled. */
  public void remove(ReceivedMessage message) {
    if (held.remove(message.position()) != null && held.size() >= RESERVED) {
      limits.sharedRoom.incrementAndGet();
    }
  }

  public void clear() {
    limits.sharedRoom.addAndGet(Math.max(0, held.size() - RESERVED));
    held.clear();
  }

  public int size() {
    return held.size();
  }

  /** How many more messages it may hold now. Other channels change this too. */
  public int room() {
    return Math.max(0, RESERVED - held.size())
        + Math.clamp(limits.sharedRoom.get(), 0, Integer.MAX_VALUE - RESERVED);
  }

  /** The memory that the shared limit does not cover. */
  public long heapBytes() {
    return (long) Math.min(held.size(), RESERVED) * HEAP_BYTES;
  }

  /** Returns the reason to close the channel, if it has held a message for too long. */
  public Optional<String> timedOut() {
    long now = nowMillis();
    if (now < checkMillis) {
      return Optional.empty();
    }
    Optional<Held> first =
        held.values().stream().min(Comparator.comparingLong(Held::deadlineMillis));
    checkMillis = first.map(Held::deadlineMillis).orElse(Long.MAX_VALUE);
    return first
        .filter(_ -> now >= checkMillis)
        .map(
            late ->
                "delivery acknowledgement timed out after %d ms for queue '%s'; raise x-consumer-timeout or the node's consumer timeout"
                    .formatted(late.timeoutMillis, GatewayException.shown(late.message.queue())));
  }

  private static long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
