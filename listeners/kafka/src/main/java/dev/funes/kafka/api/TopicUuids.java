package dev.funes.kafka.api;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Derives Kafka's topic UUIDs from the cluster id and the numeric topic id. */
public final class TopicUuids {
  private final long clusterBits;

  public TopicUuids(String clusterId) {
    long hash =
        UUID.nameUUIDFromBytes(clusterId.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    // With the top bit clear, the base64 form cannot start with a dash, which Kafka's tools reject.
    this.clusterBits = hash & Long.MAX_VALUE;
  }

  public Uuid of(long topicId) {
    return new Uuid(clusterBits, topicId);
  }

  /** Returns empty for a UUID that is not from this cluster. */
  public OptionalLong topicId(Uuid uuid) {
    return uuid.getMostSignificantBits() == clusterBits
        ? OptionalLong.of(uuid.getLeastSignificantBits())
        : OptionalLong.empty();
  }

  /** Returns null if the view has no topic with this UUID. */
  public @Nullable Topic topic(ClusterView view, Uuid uuid) {
    OptionalLong id = topicId(uuid);
    return id.isPresent() ? view.topic(id.getAsLong()) : null;
  }
}
