package dev.funes.cli.consume;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.TopicFinder;
import dev.funes.client.Admin;
import dev.funes.client.Subscription;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * The topics selected by name or by pattern.
 *
 * @param partitionCounts the partition count of each selected topic that exists
 */
record ChosenTopics(
    List<String> names, @Nullable String pattern, SortedMap<String, Integer> partitionCounts) {
  ChosenTopics(
      List<String> names, @Nullable String pattern, SortedMap<String, Integer> partitionCounts) {
    this.names = List.copyOf(names);
    this.pattern = pattern;
    this.partitionCounts = partitionCounts;
  }

  /** Looks up the topics. Each named topic must exist. */
  static ChosenTopics of(Admin admin, @Nullable List<String> given, @Nullable String pattern) {
    List<String> names = given == null ? List.of() : given;
    if (names.isEmpty() && pattern == null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "missing topic: name one or more topics, or use --pattern",
          "funes topic list",
          null);
    }
    Pattern expression = pattern == null ? null : compile(pattern);
    SortedMap<String, Integer> counts = new TreeMap<>();
    for (String name : names) {
      counts.put(name, TopicFinder.find(admin, name).partitionCount());
    }
    if (expression != null) {
      for (TopicInfo topic : admin.listTopics()) {
        if (expression.matcher(topic.name()).matches()) {
          counts.put(topic.name(), topic.partitionCount());
        }
      }
    }
    return new ChosenTopics(names, pattern, counts);
  }

  private static Pattern compile(String pattern) {
    try {
      return Pattern.compile(pattern);
    } catch (PatternSyntaxException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          ("--pattern: '%s' is not a valid regular expression; brackets must be paired, and .*"
                  + " matches any text, as in 'orders-.*'")
              .formatted(pattern),
          null,
          e);
    }
  }

  /** Throws if no topic matches. Only a group member discovers topics that are created later. */
  void requireNonEmpty() {
    if (partitionCounts.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "no topic matches --pattern '" + pattern + "'",
          "run 'funes topic list'; with -g, consume also picks up topics that are created later",
          null);
    }
  }

  /** The partitions with these numbers in each topic; all partitions if there are no numbers. */
  List<TopicPartition> partitions(List<Integer> numbers) {
    List<TopicPartition> partitions = new ArrayList<>();
    partitionCounts.forEach((topic, count) -> {
      numbers.forEach(number -> TopicFinder.requirePartition(topic, count, number));
      for (int i = 0; i < count; i++) {
        if (numbers.isEmpty() || numbers.contains(i)) {
          partitions.add(new TopicPartition(topic, i));
        }
      }
    });
    return partitions;
  }

  Subscription subscription() {
    return new Subscription(new TreeSet<>(names), pattern == null ? "" : pattern);
  }

  /** The command that reads the same topics. */
  String command() {
    return "funes consume"
        + (names.isEmpty() ? "" : " " + String.join(" ", names))
        + (pattern == null ? "" : " --pattern '" + pattern + "'");
  }
}
