package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import dev.funes.state.GroupOffset;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose the consumer groups of a restore. */
final class GroupChoice {
  @Option(
      names = "--groups",
      negatable = true,
      description =
          "Restore the offsets of all consumer groups. Default: yes, unless the topic exists or gets another name.")
  private @Nullable Boolean all;

  @Option(
      names = {"-g", "--group"},
      paramLabel = "GROUP",
      description = "Restore only the offsets of this consumer group. Repeatable.")
  private List<String> named = new ArrayList<>();

  void requireConsistent() {
    if (Boolean.FALSE.equals(all) && !named.isEmpty()) {
      throw StoreOptions.usage("--group contradicts --no-groups");
    }
  }

  boolean isExplicit() {
    return Boolean.TRUE.equals(all) || !named.isEmpty();
  }

  /** Returns the offsets in the backup, by group. */
  SortedMap<String, List<GroupOffset>> available(TopicInBackup source) throws IOException {
    SortedMap<String, List<GroupOffset>> stored = source.reader().offsets(source.topic());
    for (String group : named) {
      if (!stored.containsKey(group)) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "the backup has no offsets of group %s in topic %s"
                .formatted(Terminal.printable(group), source.name()));
      }
    }
    return stored;
  }

  /** False if no group can be included, which saves reading the offsets. */
  boolean mayInclude(boolean byDefault) {
    return all == null ? byDefault || !named.isEmpty() : all;
  }

  boolean isNamed(String group) {
    return named.contains(group);
  }

  boolean includes(String group, boolean byDefault) {
    return isNamed(group) || (all == null ? byDefault && named.isEmpty() : all);
  }
}
