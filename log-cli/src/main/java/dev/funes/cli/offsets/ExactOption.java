package dev.funes.cli.offsets;

import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.OffsetCause;
import dev.funes.client.OffsetTarget;
import dev.funes.client.ResetResult;
import dev.funes.client.ResetTo;
import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** The {@code --exact} option, which deletes committed offsets that are not in the source. */
final class ExactOption {
  @Option(
      names = "--exact",
      description =
          "Delete the group's committed offsets for partitions that are not in the source."
              + " By default, they are kept.")
  private boolean exact;

  /** Sets the group's committed offsets to the targets in a single reset. */
  ResetResult move(
      Admin admin, String group, List<OffsetTarget> targets, OffsetCause cause, boolean dryRun) {
    List<OffsetTarget> all = new ArrayList<>(targets);
    if (exact) {
      Set<TopicPartition> named = new HashSet<>();
      targets.forEach(target -> named.add(target.partition()));
      for (CommittedOffset committed : admin.committedOffsets(group)) {
        if (!named.contains(committed.partition())) {
          all.add(new OffsetTarget(committed.partition(), null));
        }
      }
    }
    return new GroupQueries(admin, group)
        .execute(
            () -> admin.resetOffsets(group, List.of(), new ResetTo.Targets(all, cause), dryRun));
  }
}
