package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;

/** Creates mirrors, and keeps their partitions and configs like the source's. Not thread-safe. */
final class TopicCopier {
  /**
   * Tiering and schemas may be configured only here, so the source's lack of them removes nothing.
   */
  private static final Pattern MAY_BE_LOCAL = Pattern.compile("local\\.retention\\..*|schema\\..*");

  private final KafkaSource source;
  private final MirrorTarget target;
  private final Notices notices;

  /** Each topic's last change, which is not repeated while neither side changes. */
  private final Map<Long, Attempt> attempts = new HashMap<>();

  private record Attempt(Map<String, String> wanted, Map<String, String> result) {}

  TopicCopier(KafkaSource source, MirrorTarget target, Notices notices) {
    this.source = source;
    this.target = target;
    this.notices = notices;
  }

  /** Creates the missing mirrors, and returns those that are ready for records. */
  List<MirrorInfo> copy(TopicInventory inventory) {
    var originals = inventory.originals();
    Map<String, MirrorInfo> mirrors = new TreeMap<>();
    inventory.mirrors().forEach(each -> mirrors.put(each.topic(), each));
    originals.forEach((name, original) -> {
      if (inventory.isCopied(name) && !mirrors.containsKey(name)) {
        attempt(name, () -> mirrors.put(name, create(original)));
      }
    });
    List<MirrorInfo> ready = new ArrayList<>();
    for (MirrorInfo mirror : mirrors.values()) {
      if (mirror.state() == MirrorInfo.State.FENCED) {
        notices.problem("topic " + mirror.topic() + " is being promoted");
      } else {
        ready.add(mirror);
      }
    }
    return follow(ready, originals);
  }

  /** Copies added partitions and changed configs. Leaves out the mirrors for which that fails. */
  List<MirrorInfo> follow(List<MirrorInfo> mirrors, Map<String, KafkaSource.Topic> originals) {
    Map<String, TopicInfo> copies = target.topics();
    var configs =
        source
            .admin()
            .describeConfigs(mirrors.stream().map(TopicCopier::resource).toList())
            .values();
    attempts
        .keySet()
        .retainAll(mirrors.stream().map(MirrorInfo::topicId).collect(Collectors.toSet()));
    List<MirrorInfo> ready = new ArrayList<>();
    for (MirrorInfo mirror : mirrors) {
      KafkaSource.Topic original = originals.get(mirror.topic());
      TopicInfo copy = copies.get(mirror.topic());
      if (copy == null || copy.topicId() != mirror.topicId()) {
        continue;
      }
      attempt(
          mirror.topic(),
          () -> {
            if (original != null && original.id().equals(mirror.sourceId())) {
              if (original.partitionCount() > copy.partitionCount()) {
                target.admin().mirrors().addPartitions(mirror, original.partitionCount());
              }
              configure(
                  copy,
                  CopiedConfigs.of(
                      source.get(requireNonNull(configs.get(resource(mirror)))).entries()));
            }
            ready.add(mirror);
          });
    }
    return ready;
  }

  private MirrorInfo create(KafkaSource.Topic original) {
    var extents = source.extents(original.partitions());
    if (extents.size() < original.partitionCount()) {
      throw new MirrorException("a source partition did not respond");
    }
    List<Long> starts =
        new TreeMap<>(extents).values().stream().map(KafkaSource.Extent::start).toList();
    MirrorInfo mirror =
        target.admin().mirrors().create(original.name(), source.address(), original.id(), starts);
    notices.note("created the mirror " + original.name());
    return mirror;
  }

  /**
   * Returns, by topic, how a mirror's configs would keep other records than its source's. Leaves
   * out the topics that either side lacks.
   */
  Map<String, String> differences(List<MirrorInfo> mirrors) {
    Map<String, TopicInfo> copies = target.topics();
    Set<String> originals = source.topicNames();
    Map<String, String> differences = new TreeMap<>();
    source
        .admin()
        .describeConfigs(mirrors.stream().map(TopicCopier::resource).toList())
        .values()
        .forEach((topic, configs) -> {
          TopicInfo copy = copies.get(topic.name());
          if (copy != null && originals.contains(topic.name())) {
            String difference =
                CopiedConfigs.difference(
                    CopiedConfigs.of(source.get(configs).entries()), copy.configs());
            if (difference != null) {
              differences.put(topic.name(), difference);
            }
          }
        });
    return differences;
  }

  private void configure(TopicInfo copy, Map<String, String> wanted) {
    long id = copy.topicId();
    if (new Attempt(wanted, copy.configs()).equals(attempts.get(id))) {
      return;
    }
    Map<String, String> set = new TreeMap<>(wanted);
    set.entrySet().removeAll(copy.configs().entrySet());
    List<String> remove =
        copy.configs().keySet().stream()
            .filter(key -> !wanted.containsKey(key) && !MAY_BE_LOCAL.matcher(key).matches())
            .toList();
    attempts.put(id, new Attempt(wanted, alter(copy, set, remove)));
  }

  /** Makes one change, because a new cleanup policy with the old retention could delete records. */
  private Map<String, String> alter(TopicInfo copy, Map<String, String> set, List<String> remove) {
    String topic = copy.name();
    while (!set.isEmpty() || !remove.isEmpty()) {
      try {
        return target
            .admin()
            .alterTopicConfigs(topic, set, remove, /* allowDataLoss= */ true)
            .configs();
      } catch (FunesException e) {
        String message = String.valueOf(e.getMessage());
        List<String> rejected =
            set.keySet().stream()
                .filter(
                    key -> !CopiedConfigs.isEssential(key) && isRejected(key, e.code(), message))
                .toList();
        if (rejected.isEmpty()) {
          throw e;
        }
        rejected.forEach(set::remove);
        notices.note(
            "topic %s: the config %s is not copied: %s"
                .formatted(topic, String.join(" and ", rejected), message));
      }
    }
    return copy.configs();
  }

  /**
   * The node's message has up to 60 characters of an unknown key, in quotes, or starts with an
   * invalid one.
   */
  static boolean isRejected(String key, ErrorCode code, String message) {
    return switch (code) {
      case UNKNOWN_SUBJECT -> key.startsWith("schema.");
      case INVALID_ARGUMENT ->
          message.startsWith(key + " ")
              || message.contains('"' + (key.length() > 60 ? key.substring(0, 60) : key + '"'));
      default -> false;
    };
  }

  /** A topic that cannot be copied does not hold up the others, but an outage ends the pass. */
  private void attempt(String topic, Runnable step) {
    try {
      step.run();
    } catch (FunesException | MirrorException e) {
      if (e instanceof FunesException failure && MirrorTarget.isTemporary(failure)) {
        throw e;
      }
      notices.problem("topic " + topic + " is not copied: " + e.getMessage());
    }
  }

  private static ConfigResource resource(MirrorInfo mirror) {
    return new ConfigResource(ConfigResource.Type.TOPIC, mirror.topic());
  }
}
