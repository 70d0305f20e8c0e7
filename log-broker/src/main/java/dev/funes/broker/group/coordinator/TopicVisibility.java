package dev.funes.broker.group.coordinator;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Limits the topics that the pattern of a member can match. */
@FunctionalInterface
public interface TopicVisibility {
  Predicate<String> EVERY_TOPIC = _ -> true;
  TopicVisibility UNRESTRICTED = (_, _) -> EVERY_TOPIC;

  /**
   * Returns the topic names that the member may see. Equal predicates must give equal results.
   *
   * @return null if this node has not heard from the member yet. Its pattern then matches only the
   *     topics of which it holds a partition
   */
  @Nullable Predicate<String> of(String group, String memberId);
}
