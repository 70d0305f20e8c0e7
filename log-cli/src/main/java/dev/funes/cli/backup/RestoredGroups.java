package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicPartition;
import dev.funes.cluster.Topic;
import dev.funes.replication.backup.BackupPartition;
import dev.funes.replication.backup.BackupReader;
import dev.funes.state.GroupOffset;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import picocli.CommandLine.Option;

/** The options that give consumer groups the offsets that they had in a backup. */
final class RestoredGroups {
  @Option(names = "--groups", description = "Also restore the offsets of all consumer groups.")
  private boolean all;

  @Option(
      names = {"-g", "--group"},
      paramLabel = "GROUP",
      description = "Also restore the offsets of this consumer group. Repeatable.")
  private List<String> named = new ArrayList<>();

  /** Checks the groups, and writes nothing. */
  List<RestoreStep> plan(
      Admin admin, BackupReader backup, Topic topic, List<BackupPartition> partitions)
      throws IOException {
    if (!all && named.isEmpty()) {
      return List.of();
    }
    SortedMap<String, List<GroupOffset>> stored = backup.offsets(topic);
    for (String group : named) {
      if (!stored.containsKey(group)) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "the backup has no offsets of group %s in topic %s"
                .formatted(Terminal.printable(group), topic.name()));
      }
    }
    stored.keySet().removeIf(group -> !all && !named.contains(group));
    for (var group : admin.listGroups()) {
      if (group.memberCount() > 0 && stored.containsKey(group.name())) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "group %s has members; stop them, or name the other groups with --group"
                .formatted(Terminal.printable(group.name())));
      }
    }
    List<RestoreStep> steps = new ArrayList<>();
    stored.forEach((group, offsets) ->
        steps.add(
            new RestoreStep(
                "group %s: offsets in %d of %d partitions"
                    .formatted(group, offsets.size(), partitions.size()),
                mirror ->
                    admin
                        .mirrors()
                        .copyOffsets(
                            group,
                            offsets.stream()
                                .map(each -> restored(mirror, each, partitions))
                                .toList(),
                            /* promoting= */ false))));
    return List.copyOf(steps);
  }

  /** A client may have committed an offset beyond the end. */
  private static CommittedOffset restored(
      MirrorInfo mirror, GroupOffset stored, List<BackupPartition> partitions) {
    return new CommittedOffset(
        new TopicPartition(mirror.topic(), stored.partition()),
        Math.min(stored.offset().offset(), partitions.get(stored.partition()).endOffset()),
        null,
        stored.offset().metadata(),
        0);
  }
}
