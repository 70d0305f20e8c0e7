package dev.funes.broker;

/**
 * A component of every {@link ListenerContext}.
 *
 * @param keepsConsumed false if the topics of queues and exchanges keep only what is still needed:
 *     {@code keep-consumed-messages}
 */
public record QueueRetention(boolean keepsConsumed) {
  public static final QueueRetention DEFAULTS = new QueueRetention(true);
}
