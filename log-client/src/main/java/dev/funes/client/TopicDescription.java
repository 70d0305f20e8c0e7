package dev.funes.client;

import java.util.List;

/** A topic and its partitions, sorted by partition number. */
public record TopicDescription(TopicInfo topic, List<PartitionDescription> partitions) {
  /** Copies the list. */
  public TopicDescription {
    partitions = List.copyOf(partitions);
  }
}
