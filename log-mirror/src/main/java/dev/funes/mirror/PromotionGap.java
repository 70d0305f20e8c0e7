package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.GroupInfo;
import dev.funes.client.MirrorAdmin;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * The offsets and schema ids that a forced promotion leaves unused. The source may have used them,
 * and its clients remember them.
 *
 * @param offsets for each mirror
 * @param schemaIds 0 for none
 */
public record PromotionGap(Map<MirrorInfo, Long> offsets, int schemaIds) {
  private static final int ATTEMPTS_MAX = 100;

  /**
   * Writes the gaps after these end offsets, and returns where they start. Repeating it makes them
   * larger.
   */
  Map<TopicPartition, Long> write(Admin admin, Map<TopicPartition, Long> ends, Notices notices) {
    Map<String, MirrorInfo> mirrors =
        offsets.keySet().stream().collect(Collectors.toMap(MirrorInfo::topic, each -> each));
    Map<TopicPartition, Long> after = endOffsets(mirrors, ends);
    if (schemaIds > 0) {
      admin.schemas().skipIds(schemaIds);
    }
    // An interrupted promotion may have fenced them.
    mirrors.values().stream()
        .filter(mirror -> mirror.state() == MirrorInfo.State.FENCED)
        .forEach(admin.mirrors()::unfence);
    Map<TopicPartition, Long> before = new HashMap<>();
    ends.forEach((each, end) ->
        before.put(
            each,
            append(
                admin.mirrors(),
                requireNonNull(mirrors.get(each.topic())),
                each.partition(),
                end,
                requireNonNull(after.get(each)))));
    // A copier could otherwise move the groups back.
    mirrors.values().forEach(admin.mirrors()::fence);
    for (GroupInfo group : admin.listGroups()) {
      try {
        moveGroup(admin, group.name(), before, after);
      } catch (FunesException e) {
        // The group is at a valid offset, and a member that owns the partition moves it.
        if (e.code() != ErrorCode.NOT_OWNER) {
          notices.note(
              "group %s counts the gap as lag until it reads: %s"
                  .formatted(group.name(), e.getMessage()));
        }
      }
    }
    return before;
  }

  /** Returns where the gap starts, which is later than expected if a copier is still running. */
  private static long append(
      MirrorAdmin admin, MirrorInfo mirror, int partition, long expected, long end) {
    long from = expected;
    for (int attempt = 1; ; attempt++) {
      try {
        admin.append(mirror, partition, from, List.of(), end);
        return from;
      } catch (FunesException e) {
        if (e.code() != ErrorCode.OFFSET_CONFLICT || e.limit() >= end || attempt == ATTEMPTS_MAX) {
          throw e;
        }
        from = e.limit();
      }
    }
  }

  /** An empty partition may lack all its records, so it counts from the longest. */
  private Map<TopicPartition, Long> endOffsets(
      Map<String, MirrorInfo> mirrors, Map<TopicPartition, Long> ends) {
    Map<String, Long> longest = new HashMap<>();
    ends.forEach((each, end) -> longest.merge(each.topic(), end, Math::max));
    Map<TopicPartition, Long> after = new HashMap<>();
    ends.forEach((each, end) -> {
      long gap = requireNonNull(offsets.get(mirrors.get(each.topic())));
      long next = (end == 0 ? requireNonNull(longest.get(each.topic())) : end) + gap;
      if (next > MirrorAdmin.OFFSET_MAX) {
        throw new MirrorException(
            "no topic was promoted, because the gap of %s would end at offset %d, and the limit is %d; give a smaller --offset-gap"
                .formatted(each, next, MirrorAdmin.OFFSET_MAX));
      }
      after.put(each, next);
    });
    return after;
  }

  /** Kafka clients would count the gap as the lag of a group that has read everything. */
  private static void moveGroup(
      Admin admin, String group, Map<TopicPartition, Long> ends, Map<TopicPartition, Long> after) {
    List<CommittedOffset> moved = new ArrayList<>();
    for (CommittedOffset each : admin.committedOffsets(group)) {
      Long next = after.get(each.partition());
      if (next != null && each.offset() >= requireNonNull(ends.get(each.partition()))) {
        moved.add(new CommittedOffset(each.partition(), next, null, each.metadata(), 0));
      }
    }
    moved.stream()
        .gather(Gatherers.windowFixed(GroupCopier.OFFSETS_PER_REQUEST))
        .forEach(some -> admin.commitOffsets(group, some));
  }
}
