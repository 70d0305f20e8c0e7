package dev.funes.kafka.share;

import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The names that the queue of a share group and a topic can have. */
final class QueueNames {
  private static final int PREFIX_LENGTH_MAX = 200;
  private static final Pattern FORBIDDEN = Pattern.compile("[^a-zA-Z0-9._-]");

  private QueueNames() {}

  /** In order of preference. The last is for when the others are taken or not valid. */
  static List<String> of(String group, Topic topic) {
    byte[] identity = (topic.topicId() + ":" + group).getBytes(StandardCharsets.UTF_8);
    return Stream.of(
            group,
            group + "." + topic.name(),
            prefix(group) + "." + UUID.nameUUIDFromBytes(identity))
        .filter(name -> TopicName.problem(name) == null)
        .toList();
  }

  /** The start of all names of a group. */
  static String prefix(String group) {
    String cleaned = FORBIDDEN.matcher(group).replaceAll("_");
    return cleaned.substring(0, Math.min(cleaned.length(), PREFIX_LENGTH_MAX));
  }
}
