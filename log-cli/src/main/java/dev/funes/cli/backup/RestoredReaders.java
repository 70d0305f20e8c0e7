package dev.funes.cli.backup;

import dev.funes.client.Admin;
import dev.funes.client.TopicInfo;
import dev.funes.cluster.TopicConfig;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The queues, bindings and consumer groups of one restore, in the order of their steps. */
final class RestoredReaders {
  private final Admin admin;
  private final RestoredQueues queues;
  private final RestoredGroups groups;
  private final RestoredBindings bindings;
  private final RestoreLosses losses;

  /** Checks the names, and writes nothing. */
  RestoredReaders(
      Admin admin,
      TopicInBackup source,
      RestoreTarget target,
      QueueChoice queueChoice,
      GroupChoice groupChoice)
      throws IOException {
    this.admin = admin;
    this.queues = new RestoredQueues(admin, source, target, queueChoice);
    this.groups = new RestoredGroups(admin, source, target, groupChoice);
    // A copy must not receive the original's messages.
    this.bindings =
        new RestoredBindings(
            source.catalog(), target.topic().equals(source.name()) ? queues.chosen() : List.of());
    this.losses = new RestoreLosses(admin, source, target);
  }

  /** True if there is nothing to restore, and no earlier run has restored any of it. */
  boolean isEmpty() {
    return queues.chosen().isEmpty() && groups.missing().isEmpty() && !groups.hasEarlierResult();
  }

  List<String> plan() {
    return Stream.of(queues.plan(), bindings.plan(), groups.plan()).flatMap(List::stream).toList();
  }

  List<String> losses() throws IOException {
    return losses.find(queues, groups);
  }

  /** True if retention will delete only records that every reader has settled. */
  boolean holdRetention() {
    return !queues.chosen().isEmpty()
        && queues.chosen().stream().allMatch(QueueInBackup::holdsRetention)
        && groups.missing().isEmpty();
  }

  void begin(long topicId) {
    queues.begin(topicId);
  }

  void writeStates() throws IOException {
    queues.writeStates();
  }

  /** A topic that has outlived its queue has lost that queue's window, and with it the ids. */
  void writeIds(TopicInBackup source, TopicInfo topic) {
    if (queues.missing().stream().anyMatch(QueueInBackup::deduplicates)
        && topic.configs().getOrDefault(TopicConfig.DEDUPLICATE_MS.key(), "0").equals("0")) {
      var ids = new RestoredIds(admin.mirrors(), topic, source.partitions());
      ids.loadPartitionCounts();
      IntStream.range(0, source.partitions().size()).forEach(ids::load);
    }
  }

  /** The groups come first, because a running queue may let the topic remove settled records. */
  void finish(Consumer<String> out) {
    groups.store(out);
    queues.finish(out);
    bindings.bind(admin, out);
  }

  void requireComplete() {
    bindings.requireAllowed();
  }
}
