package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.CommittedOffset;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.LogPosition;
import dev.funes.client.MirrorAdmin;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** Copies committed offsets, and the start offsets and configs of share groups. Not thread-safe. */
final class GroupCopier {
  static final int OFFSETS_PER_REQUEST = 10_000;
  private static final String RESET = "share.auto.offset.reset";
  private static final String BY_DURATION = "by_duration:";
  private static final Set<String> SHARE_CONFIGS =
      Set.of(
          RESET,
          "share.record.lock.duration.ms",
          "share.delivery.count.limit",
          "share.renew.acknowledge.enable");

  /**
   * Unchanged offsets are stored again after this time, so that they neither expire here nor stay
   * as another copier left them.
   */
  private static final long REFRESH_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final MirrorScope scope;
  private final MirrorAdmin target;
  private final Notices notices;
  private final boolean promoting;
  private final Map<String, List<CommittedOffset>> copied = new HashMap<>();
  private Set<Long> topicIds = Set.of();
  private long refreshedNanos = System.nanoTime();

  /**
   * @param promoting true for the last copy, into fenced mirrors
   */
  GroupCopier(MirrorScope scope, Notices notices, boolean promoting) {
    this.scope = scope;
    this.target = scope.target().admin().mirrors();
    this.notices = notices;
    this.promoting = promoting;
  }

  /** Copies the offsets in these partitions, and returns the groups for which that failed. */
  List<CheckedItem> copy(List<PartitionState> states) {
    Set<Long> ids =
        states.stream().map(each -> each.mirror().topicId()).collect(Collectors.toSet());
    if (!ids.equals(topicIds) || System.nanoTime() - refreshedNanos > REFRESH_NANOS) {
      copied.clear();
      topicIds = ids;
      refreshedNanos = System.nanoTime();
    }
    var partitions = PartitionState.byPartition(states);
    List<CheckedItem> failed = new ArrayList<>();
    for (SourceGroup group : SourceGroup.readAll(scope, partitions, promoting)) {
      String failure = group.failure() != null ? group.failure() : copy(group, partitions);
      if (failure != null && !scope.excludedGroups().test(group.name())) {
        failed.add(
            CheckedItem.different(
                group.name(), "it is not copied: " + failure + "; --exclude-group leaves it out"));
      }
    }
    return failed;
  }

  /** Returns the failure, or null. */
  private @Nullable String copy(SourceGroup group, Map<TopicPartition, PartitionState> partitions) {
    List<CommittedOffset> offsets =
        group.within(each -> requireNonNull(partitions.get(each)).end());
    if (offsets.equals(copied.get(group.name())) && group.unstarted().isEmpty()) {
      return null;
    }
    try {
      if (group.is(GroupType.SHARE)) {
        copyShareGroup(group, offsets, partitions);
      } else {
        offsets.stream()
            .gather(Gatherers.windowFixed(OFFSETS_PER_REQUEST))
            .forEach(some -> target.copyOffsets(group.name(), some, promoting));
      }
      copied.put(group.name(), offsets);
    } catch (FunesException e) {
      if (MirrorTarget.isTemporary(e)) {
        throw e;
      }
      if (e.code() != ErrorCode.GROUP_NOT_EMPTY || (promoting && group.is(GroupType.SHARE))) {
        return e.getMessage();
      }
      notices.note("group " + group.name() + " is in use here, and keeps its offsets");
    } catch (MirrorException e) {
      return e.getMessage();
    }
    return null;
  }

  private void copyShareGroup(
      SourceGroup group,
      List<CommittedOffset> offsets,
      Map<TopicPartition, PartitionState> partitions) {
    Map<String, String> configs = configs(group.name());
    Map<TopicPartition, Long> starts =
        new HashMap<>(
            scope
                .target()
                .offsets(group.unstarted(), firstPosition(configs.getOrDefault(RESET, "latest")))
                .offsets());
    offsets.forEach(each -> starts.put(each.partition(), each.offset()));
    Map<MirrorInfo, Map<Integer, Long>> byMirror = new HashMap<>();
    starts.forEach((each, start) ->
        byMirror
            .computeIfAbsent(requireNonNull(partitions.get(each)).mirror(), _ -> new HashMap<>())
            .put(each.partition(), start));
    byMirror.forEach(
        (mirror, some) -> target.copyShareGroup(group.name(), mirror, some, configs, promoting));
  }

  /** Includes the defaults of the source's brokers. */
  private Map<String, String> configs(String group) {
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    KafkaSource source = scope.source();
    return source.get(source.admin().describeConfigs(List.of(resource)).all()).values().stream()
        .flatMap(config -> config.entries().stream())
        .filter(each -> SHARE_CONFIGS.contains(each.name()) && each.value() != null)
        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
  }

  private static LogPosition firstPosition(String reset) {
    if (reset.startsWith(BY_DURATION)) {
      long ageMillis =
          TimeUnit.MILLISECONDS.convert(Duration.parse(reset.substring(BY_DURATION.length())));
      return new LogPosition.Timestamp(Math.max(0, System.currentTimeMillis() - ageMillis));
    }
    return reset.equals("latest") ? new LogPosition.End() : new LogPosition.Start();
  }
}
