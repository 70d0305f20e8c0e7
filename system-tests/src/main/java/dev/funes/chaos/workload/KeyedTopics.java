package dev.funes.chaos.workload;

import dev.funes.chaos.history.KeyedOp.Kind;
import dev.funes.chaos.history.KeyedOp.Part;
import dev.funes.client.Admin;
import dev.funes.client.CleanupPolicy;
import dev.funes.client.CleanupSettings;
import dev.funes.client.TopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The topics of the keyed workloads. */
final class KeyedTopics {
  static final String INPUT = "chaos-tx";
  static final String COMPACTED_IN_TRANSACTIONS = "chaos-tx-compacted";
  static final int COPY_PARTITIONS = 2;
  static final long TOMBSTONE_RETENTION_MILLIS = 5_000;

  private static final String COMPACTED = "chaos-compacted";

  /** Every compacted partition starts a segment and is compacted about once a second. */
  private static final TopicSettings SMALL_SEGMENTS =
      TopicSettings.DEFAULTS.withSegmentBytes(4 << 20).withSegmentMillis(1_000);

  private static final CleanupSettings EAGER =
      CleanupSettings.of(CleanupPolicy.COMPACT)
          .withMinDirtyRatio(0)
          .withTombstoneRetentionMillis(TOMBSTONE_RETENTION_MILLIS);

  private KeyedTopics() {}

  /** The name of a copying group, and of the topic that it writes. */
  static String copy(ClientKind client) {
    return "chaos-copy-" + client.label();
  }

  static List<Part> parts(KeyedLoad load, List<ClientKind> clients) {
    List<Part> parts = new ArrayList<>();
    if (load.compaction()) {
      add(parts, COMPACTED, 3, Kind.COMPACTED);
    }
    if (load.transactions()) {
      add(parts, COMPACTED_IN_TRANSACTIONS, 2, Kind.COMPACTED);
      add(parts, INPUT, 3, Kind.INPUT);
      clients.forEach(client -> add(parts, copy(client), COPY_PARTITIONS, Kind.COPY));
    }
    return parts;
  }

  private static void add(List<Part> parts, String topic, int count, Kind kind) {
    IntStream.range(0, count).forEach(partition -> parts.add(new Part(topic, partition, kind)));
  }

  static void create(Admin admin, List<Part> parts) {
    parts.stream()
        .collect(Collectors.groupingBy(Part::topic, TreeMap::new, Collectors.toList()))
        .forEach((topic, own) -> {
          if (own.getFirst().kind() == Kind.COMPACTED) {
            admin.createTopic(topic, own.size(), SMALL_SEGMENTS, EAGER);
          } else {
            admin.createTopic(topic, own.size(), TopicSettings.DEFAULTS.withSegmentBytes(1 << 20));
          }
        });
  }
}
