package dev.funes.gateway;

/**
 * A subscription of a {@link TopicSession}.
 *
 * @param pattern words separated by dots, with the wildcards of the session's dialect
 * @param qos 0 for at most once, 1 for at least once, 2 for exactly once
 * @param noLocal skips what the session publishes itself
 * @param identifier returned with each delivery; 0 for none
 */
public record TopicSubscription(
    String pattern,
    int qos,
    boolean noLocal,
    boolean keepsRetainedFlag,
    Retained retained,
    int identifier) {

  /** When subscribing delivers the matching retained messages. */
  public enum Retained {
    ALWAYS,
    IF_NEW,
    NEVER
  }

  /** A subscription without options or retained messages. */
  public static TopicSubscription of(String pattern, int qos) {
    return new TopicSubscription(pattern, qos, false, false, Retained.NEVER, 0);
  }
}
