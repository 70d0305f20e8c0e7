package dev.funes.client;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The topics that a member of a consumer group reads. Matching topics that are created later are
 * picked up automatically.
 *
 * @param topics topic names; the topics need not exist yet
 * @param pattern an RE2 expression that adds every topic whose entire name matches; empty if none
 */
public record Subscription(SortedSet<String> topics, String pattern) {
  /**
   * Validates the subscription.
   *
   * @throws IllegalArgumentException if there is neither a topic nor a pattern, or a name is empty
   */
  public Subscription {
    topics = Collections.unmodifiableSortedSet(new TreeSet<>(topics));
    if (topics.isEmpty() && pattern.isEmpty()) {
      throw new IllegalArgumentException("subscription: a topic or a pattern is required");
    }
    for (String topic : topics) {
      if (topic.isEmpty()) {
        throw new IllegalArgumentException("topics: a topic name must not be empty");
      }
    }
  }

  /** Creates a subscription to the named topics. */
  public static Subscription to(String... topics) {
    return to(List.of(topics));
  }

  /** Creates a subscription to the named topics. */
  public static Subscription to(Collection<String> topics) {
    return new Subscription(new TreeSet<>(topics), "");
  }

  /**
   * Creates a subscription to every topic whose entire name matches an RE2 expression, such as
   * {@code orders-.*}.
   */
  public static Subscription toPattern(String pattern) {
    return new Subscription(new TreeSet<>(), pattern);
  }
}
