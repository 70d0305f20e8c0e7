package dev.funes.mirror;

import dev.funes.client.MirrorInfo;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The topics that the user has selected. Immutable. */
public final class TopicSelection {
  /** Leaves out the topics that brokers and nodes keep for themselves. */
  private static final Pattern DEFAULT =
      Pattern.compile("(?!__|funes\\.inbox\\.|exchange\\.([^.]*\\.)?amq\\.).*");

  /** A comma within a repetition or a character class does not separate patterns. */
  private static final Pattern SEPARATOR = Pattern.compile(",(?![0-9]*}|[^\\[]*])");

  private final boolean isDefault;
  private final List<Pattern> patterns;
  private final Set<String> excluded;

  /**
   * Parses a selection.
   *
   * @param patterns regular expressions for whole names, separated by commas; null for the default
   * @throws IllegalArgumentException if there is no pattern, or one is invalid
   */
  public TopicSelection(@Nullable String patterns, Collection<String> excluded) {
    this.isDefault = patterns == null;
    this.patterns =
        patterns == null
            ? List.of(DEFAULT)
            : SEPARATOR
                .splitAsStream(patterns)
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .map(Pattern::compile)
                .toList();
    this.excluded = Set.copyOf(excluded);
    if (this.patterns.isEmpty()) {
      throw new IllegalArgumentException("no pattern is given");
    }
  }

  boolean isDefault() {
    return isDefault;
  }

  boolean selects(String topic) {
    return !excludes(topic) && patterns.stream().anyMatch(each -> each.matcher(topic).matches());
  }

  /** The default includes every topic that is already being copied. */
  public boolean selects(MirrorInfo mirror) {
    return isDefault ? !excludes(mirror.topic()) : selects(mirror.topic());
  }

  boolean excludes(String topic) {
    return excluded.contains(topic);
  }

  /** Returns the patterns that match none of these topics. */
  List<String> unmatched(Set<String> topics) {
    return patterns.stream()
        .filter(each -> !isDefault && topics.stream().noneMatch(each.asMatchPredicate()))
        .map(Pattern::pattern)
        .toList();
  }

  /** A mistyped exclusion would promote the topic that it was meant to protect. */
  void requireExclusionsAmong(Set<String> topics) {
    for (String name : excluded) {
      if (!topics.contains(name)) {
        throw new IllegalArgumentException("--exclude-topic: there is no topic " + name);
      }
    }
  }
}
