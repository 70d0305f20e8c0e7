package dev.funes.mirror;

import dev.funes.client.MirrorInfo;
import dev.funes.client.PromotedTopic;
import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What each topic of the source is in the target, at one moment. Immutable. */
final class TopicInventory {
  private final Map<String, MirrorInfo> mirrors = new TreeMap<>();
  private final Set<String> absent = new TreeSet<>();
  private final List<CheckedItem> others = new ArrayList<>();
  private final Map<String, KafkaSource.Topic> originals;

  /** The order of the calls follows the life of a topic, which may advance between them. */
  TopicInventory(MirrorScope scope) {
    KafkaSource source = scope.source();
    Set<String> names = new TreeSet<>(source.topicNames());
    Set<String> present = scope.target().topics().keySet();
    scope.target().admin().mirrors().list().forEach(each -> addMirror(scope, each, names));
    Map<String, PromotedTopic> promoted =
        scope.target().admin().mirrors().listPromoted().stream()
            .collect(Collectors.toMap(PromotedTopic::topic, each -> each));
    names.addAll(mirrors.keySet());
    originals = source.describe(select(scope.topics(), names));
    for (KafkaSource.Topic original : originals.values()) {
      String name = original.name();
      if (mirrors.containsKey(name)) {
        continue;
      }
      if (present.contains(name)) {
        others.add(checkOrdinary(source, original, promoted.get(name)));
      } else {
        absent.add(name);
      }
    }
    scope
        .topics()
        .unmatched(names)
        .forEach(each ->
            others.add(CheckedItem.different(each, "the source has no topic that matches it")));
  }

  private void addMirror(MirrorScope scope, MirrorInfo mirror, Set<String> sourceTopics) {
    if (!scope.topics().selects(mirror)) {
      return;
    }
    if (scope.source().isSourceOf(mirror)) {
      mirrors.put(mirror.topic(), mirror);
    } else if (!sourceTopics.contains(mirror.topic())) {
      others.add(CheckedItem.excluded(mirror.topic(), "it mirrors " + mirror.source()));
    }
  }

  private List<String> select(TopicSelection selection, Set<String> names) {
    List<String> selected = new ArrayList<>();
    for (String name : names) {
      if (selection.selects(name) || mirrors.containsKey(name)) {
        selected.add(name);
      } else if (selection.excludes(name)) {
        others.add(CheckedItem.excluded(name, ""));
      } else if (selection.isDefault()) {
        others.add(CheckedItem.excluded(name, "its name looks internal; --topics can select it"));
      }
    }
    return selected;
  }

  /** Checks a topic that exists on both sides, and is not a mirror of the source. */
  private static CheckedItem checkOrdinary(
      KafkaSource source, KafkaSource.Topic original, @Nullable PromotedTopic promoted) {
    String name = original.name();
    if (promoted == null || !promoted.sourceId().equals(original.id())) {
      return CheckedItem.different(
          name,
          "it exists here, and is not a mirror of this source; leave it out with --exclude-topic, or delete it here if nothing in it is needed");
    }
    List<Long> ends = promoted.endOffsets();
    if (ends.isEmpty()) {
      return CheckedItem.excluded(name, "it was promoted at unknown offsets");
    }
    var extents = source.extents(original.partitions());
    for (TopicPartition each : original.partitions()) {
      KafkaSource.Extent extent = extents.get(each);
      long end = each.partition() < ends.size() ? ends.get(each.partition()) : 0;
      if (extent == null) {
        return CheckedItem.different(name, each + ": " + PartitionState.OFFLINE);
      }
      if (extent.end() > end) {
        return CheckedItem.different(
            name,
            "it was promoted without what the source has in partition %d from offset %d on; a producer may still write there"
                .formatted(each.partition(), end));
      }
    }
    return CheckedItem.same(name, "already promoted");
  }

  /** The selected mirrors of the source, also those whose topic it has deleted. */
  List<MirrorInfo> mirrors() {
    return List.copyOf(mirrors.values());
  }

  /** The selected topics that the source has. */
  Map<String, KafkaSource.Topic> originals() {
    return originals;
  }

  boolean isEmpty() {
    return mirrors.isEmpty() && originals.isEmpty();
  }

  void requireAnyTopic() {
    if (isEmpty()) {
      throw new MirrorException(
          MirrorException.Kind.NOT_FOUND,
          "the source has no selected topic, and no mirror matches both it and --topics",
          null);
    }
  }

  /** True for a mirror, and for a topic that can become one. */
  boolean isCopied(String topic) {
    return mirrors.containsKey(topic) || absent.contains(topic);
  }

  /** The source's partitions of the topics that {@link #isCopied} accepts. */
  List<TopicPartition> partitions() {
    return originals.values().stream()
        .filter(each -> isCopied(each.name()))
        .flatMap(each -> each.partitions().stream())
        .toList();
  }

  /** The topics that a copier leaves alone. */
  List<CheckedItem> uncopied() {
    return List.copyOf(others);
  }

  /** All topics but the mirrors. */
  List<CheckedItem> withoutMirror() {
    return Stream.concat(
            others.stream(),
            absent.stream()
                .map(name ->
                    CheckedItem.different(
                        name,
                        "it is not copied yet; copy it, or leave it out with --exclude-topic")))
        .toList();
  }
}
