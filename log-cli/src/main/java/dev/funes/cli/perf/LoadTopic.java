package dev.funes.cli.perf;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.PartitionDescription;
import dev.funes.client.TopicDescription;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.IntStream;

/** The topic under test. It is temporary unless the user names one or passes {@code --keep}. */
final class LoadTopic implements AutoCloseable {
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("'perf-'yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);

  private final Admin admin;
  private final TopicDescription description;
  private final boolean created;
  private final boolean deletes;

  private LoadTopic(Admin admin, TopicDescription description, boolean created, boolean deletes) {
    this.admin = admin;
    this.description = description;
    this.created = created;
    this.deletes = deletes;
  }

  /** Finds or creates the topic. The admin client must stay open until the topic is closed. */
  static LoadTopic open(Admin admin, LoadOptions options) {
    String name = options.topic();
    boolean isNew = false;
    if (name == null) {
      name = newName();
      admin.createTopic(name, options.partitions(), TopicSettings.DEFAULTS);
      isNew = true;
    } else if (!exists(admin, name)) {
      admin.createTopic(name, options.partitions(), TopicSettings.DEFAULTS);
      isNew = true;
    }
    boolean deletes = options.topic() == null && !options.keep();
    LoadTopic topic = new LoadTopic(admin, admin.describeTopic(name), isNew, deletes);
    topic.requireReplicationFactor(options);
    return topic;
  }

  /** Generates a topic name from the current time. */
  static String newName() {
    return NAME.format(Instant.now());
  }

  private static boolean exists(Admin admin, String name) {
    try {
      var _ = admin.topic(name);
      return true;
    } catch (FunesException e) {
      if (e.code() == ErrorCode.UNKNOWN_TOPIC) {
        return false;
      }
      throw e;
    }
  }

  private void requireReplicationFactor(LoadOptions options) {
    Integer wanted = options.replicationFactor();
    if (wanted != null && wanted != replicationFactor()) {
      int found = replicationFactor();
      close();
      throw new CommandFailure(
          ExitCode.CONFLICT,
          ("--replication-factor %d: the topic has replication factor %d, which the cluster"
                  + " configuration sets")
              .formatted(wanted, found));
    }
  }

  String name() {
    return description.topic().name();
  }

  int partitionCount() {
    return description.topic().partitionCount();
  }

  /** Returns one consumer's partitions under round-robin assignment. */
  List<TopicPartition> partitionsOf(int consumer, int consumers) {
    return IntStream.range(0, partitionCount())
        .filter(partition -> partition % consumers == consumer)
        .mapToObj(partition -> new TopicPartition(name(), partition))
        .toList();
  }

  int replicationFactor() {
    return description.partitions().stream()
        .map(PartitionDescription::replicas)
        .mapToInt(replicas -> replicas.size())
        .min()
        .orElse(0);
  }

  /** True if this run created the topic. */
  boolean isNew() {
    return created;
  }

  /** Deletes the topic if it is temporary. */
  @Override
  public void close() {
    if (deletes) {
      admin.deleteTopic(name());
    }
  }
}
