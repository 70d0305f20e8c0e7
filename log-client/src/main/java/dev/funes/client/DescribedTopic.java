package dev.funes.client;

import java.util.List;

/** A topic and its partitions, as returned by {@link Admin#describeTopicWithDetails}. Immutable. */
public final class DescribedTopic {
  private final TopicDetails topic;
  private final TopicDescription description;

  DescribedTopic(TopicDetails topic, List<PartitionDescription> partitions) {
    this.topic = topic;
    this.description = new TopicDescription(topic.info(), partitions);
  }

  /** Returns the topic's metadata and configs. */
  public TopicDetails topic() {
    return topic;
  }

  /** Returns the topic's metadata and partitions. */
  public TopicDescription description() {
    return description;
  }
}
