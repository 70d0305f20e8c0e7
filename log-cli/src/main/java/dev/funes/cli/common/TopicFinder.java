package dev.funes.cli.common;

import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.TopicInfo;
import java.util.List;

/** Looks up topics, and suggests a name for a mistyped one. */
public final class TopicFinder {
  private TopicFinder() {}

  /**
   * Returns the topic, or throws a {@link CommandFailure} with a suggestion if it does not exist.
   */
  public static TopicInfo find(Admin admin, String topic) {
    try {
      return admin.topic(topic);
    } catch (FunesException e) {
      throw explain(admin, topic, e);
    }
  }

  /** Returns the exception to throw for a failed request about the topic. */
  public static RuntimeException explain(Admin admin, String topic, FunesException failure) {
    if (failure.code() != ErrorCode.UNKNOWN_TOPIC) {
      return failure;
    }
    List<String> names = admin.listTopics().stream().map(TopicInfo::name).toList();
    String closest = Suggestions.closest(topic, names);
    return new CommandFailure(
        ExitCode.NOT_FOUND,
        "topic '"
            + topic
            + "' does not exist"
            + (closest == null ? "" : "; did you mean '" + closest + "'?"),
        names.isEmpty()
            ? "the cluster has no topics; create one with: funes topic create " + topic
            : "funes topic list",
        failure);
  }

  /** Throws if the topic has no such partition. */
  public static void requirePartition(String topic, int partitionCount, int partition) {
    if (partition < 0 || partition >= partitionCount) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          partitionCount == 1
              ? "partition %d does not exist: topic '%s' has only partition 0"
                  .formatted(partition, topic)
              : "partition %d does not exist: topic '%s' has partitions 0 to %d"
                  .formatted(partition, topic, partitionCount - 1));
    }
  }
}
