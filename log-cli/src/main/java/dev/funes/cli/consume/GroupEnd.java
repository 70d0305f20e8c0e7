package dev.funes.cli.consume;

import dev.funes.client.Admin;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.GroupDescription;
import dev.funes.client.GroupMember;
import dev.funes.client.GroupPartition;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Stops a group member at the end offsets captured when the command started. The member is done
 * when it has read its own partitions to those offsets, and each other partition is either owned by
 * another member or already committed that far.
 */
final class GroupEnd implements StopCondition {
  private static final long POLL_INTERVAL_NANOS = Duration.ofMillis(300).toNanos();

  private final Consumer consumer;
  private final Admin admin;
  private final String group;
  private final Map<TopicPartition, Long> ends = new HashMap<>();
  private long nextPollNanos = System.nanoTime();

  GroupEnd(Consumer consumer, Admin admin, String group, Collection<TopicPartition> partitions) {
    this.consumer = consumer;
    this.admin = admin;
    this.group = group;
    ends.putAll(admin.end(Set.copyOf(partitions)).offsets());
  }

  @Override
  public long end(TopicPartition partition) {
    return ends.getOrDefault(partition, 0L);
  }

  @Override
  public boolean wants(ConsumedRecord record) {
    return record.offset() < end(record.topicPartition());
  }

  @Override
  public boolean isReached() {
    if (ends.isEmpty()) {
      return true;
    }
    if (consumer.generation() == 0) {
      return false; // The member has no assignment yet.
    }
    Set<TopicPartition> elsewhere = new HashSet<>(ends.keySet());
    for (TopicPartition held : consumer.assignment()) {
      Long end = ends.get(held);
      if (end != null && consumer.position(held) < end) {
        return false;
      }
      elsewhere.remove(held);
    }
    return elsewhere.isEmpty() || areDoneByOthers(elsewhere);
  }

  private boolean areDoneByOthers(Set<TopicPartition> partitions) {
    long now = System.nanoTime();
    if (now - nextPollNanos < 0) {
      return false;
    }
    nextPollNanos = now + POLL_INTERVAL_NANOS;
    try {
      GroupDescription description = admin.describeGroup(group);
      // A disconnected member may be dead. Its partitions can move here when its session expires.
      Set<String> others =
          description.members().stream()
              .filter(member -> member.connected() && !member.id().equals(consumer.memberId()))
              .map(GroupMember::id)
              .collect(Collectors.toSet());
      for (GroupPartition each : description.partitions()) {
        Long end = ends.get(each.partition());
        Long committed = each.storedOffset();
        if (others.contains(each.memberId())
            || (end != null && committed != null && committed >= end)) {
          partitions.remove(each.partition());
        }
      }
    } catch (FunesException e) {
      if (e.code() != ErrorCode.UNKNOWN_GROUP && e.code() != ErrorCode.UNAVAILABLE) {
        throw e;
      }
    }
    return partitions.isEmpty();
  }
}
