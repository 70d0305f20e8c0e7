package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.GroupInfo;
import dev.funes.client.LogPosition;
import dev.funes.client.TopicPartition;
import dev.funes.replication.backup.OffsetGap;
import dev.funes.state.GroupOffset;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The consumer groups that get the offsets which they had in a backup. */
final class RestoredGroups {
  private final Admin admin;
  private final TopicInBackup source;
  private final RestoreTarget target;
  private final List<String> plan = new ArrayList<>();
  private final SortedMap<String, List<CommittedOffset>> missing = new TreeMap<>();
  private boolean hasEarlierResult;

  /** Checks the groups, and writes nothing. */
  RestoredGroups(Admin admin, TopicInBackup source, RestoreTarget target, GroupChoice choice)
      throws IOException {
    this.admin = admin;
    this.source = source;
    this.target = target;
    boolean byDefault = target.kind() == RestoreTarget.Kind.NEW;
    if (!choice.mayInclude(byDefault)) {
      return;
    }
    Map<String, GroupInfo> live =
        admin.listGroups().stream().collect(Collectors.toMap(GroupInfo::name, each -> each));
    choice
        .available(source)
        .forEach((group, stored) -> {
          if (choice.includes(group, byDefault)) {
            add(group, restored(stored), live.get(group), choice.isNamed(group));
          } else if (byDefault) {
            plan.add("left out: group " + group);
          }
        });
  }

  private void add(
      String group, List<CommittedOffset> offsets, @Nullable GroupInfo live, boolean isNamed) {
    List<CommittedOffset> present =
        live != null && target.isKept()
            ? admin.committedOffsets(group, List.of(target.topic()))
            : List.of();
    if (positions(present).equals(positions(offsets))) {
      hasEarlierResult = true;
      plan.add("group " + group + ": already has these offsets");
    } else if (!present.isEmpty() && !isNamed) {
      plan.add("group " + group + ": left as it is");
    } else if (!present.isEmpty()) {
      throw conflict(
          "group %s has offsets in the topic, and a restore overwrites nothing; stop its members, and run 'funes offsets delete' first",
          group);
    } else if (live != null && live.memberCount() > 0) {
      throw conflict(
          "group %s has members; stop them, name the other groups with --group, or add --no-groups",
          group);
    } else {
      missing.put(group, offsets);
      plan.add(
          "group %s: offsets in %d of %d partitions"
              .formatted(group, offsets.size(), source.partitions().size()));
    }
  }

  private List<CommittedOffset> restored(List<GroupOffset> stored) {
    Map<Integer, CommittedOffset> offsets = new TreeMap<>();
    for (GroupOffset each : stored) {
      long end = source.partitions().get(each.partition()).endOffset();
      long endAfter = target.ends().isEmpty() ? end : target.ends().get(each.partition());
      offsets.put(
          each.partition(),
          offset(
              each.partition(),
              OffsetGap.groupOffset(each.offset().offset(), end, endAfter),
              each.offset().metadata()));
    }
    if (target.isKept()) {
      // Without an offset, a consumer may skip the records of a partition that was added since.
      admin
          .cut(List.of(target.topic()), new LogPosition.Start())
          .offsets()
          .forEach((partition, start) -> {
            if (partition.partition() >= source.partitions().size()) {
              offsets.put(partition.partition(), offset(partition.partition(), start, ""));
            }
          });
    }
    return List.copyOf(offsets.values());
  }

  private CommittedOffset offset(int partition, long offset, String metadata) {
    return new CommittedOffset(
        new TopicPartition(target.topic(), partition), offset, null, metadata, 0);
  }

  private static Map<TopicPartition, Long> positions(List<CommittedOffset> offsets) {
    return offsets.stream()
        .collect(Collectors.toMap(CommittedOffset::partition, CommittedOffset::offset));
  }

  private static CommandFailure conflict(String message, String group) {
    return new CommandFailure(ExitCode.CONFLICT, message.replace("%s", Terminal.printable(group)));
  }

  List<String> plan() {
    return plan;
  }

  /** The offsets to store, by group. */
  SortedMap<String, List<CommittedOffset>> missing() {
    return missing;
  }

  /** True if a chosen group already has the offsets of the backup. */
  boolean hasEarlierResult() {
    return hasEarlierResult;
  }

  /** The topic must have its records. */
  void store(Consumer<String> out) {
    missing.forEach((group, offsets) -> {
      if (target.isKept()) {
        admin.commitOffsets(group, offsets);
      } else {
        admin.mirrors().copyOffsets(group, offsets, /* promoting= */ false);
      }
      out.accept("restored group " + group);
    });
  }
}
