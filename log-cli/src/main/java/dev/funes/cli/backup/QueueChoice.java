package dev.funes.cli.backup;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.catalog.QueueDefinitions;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose the queues of a restore. */
final class QueueChoice {
  @Option(
      names = "--queues",
      negatable = true,
      description =
          "Restore all its queues and share groups. Default: yes, unless the topic exists or gets another name.")
  private @Nullable Boolean all;

  @Option(
      names = "--queue",
      paramLabel = "QUEUE",
      description = "Restore only this queue or share group. Repeatable.")
  private List<String> named = new ArrayList<>();

  @Option(
      names = "--no-ttl",
      description = "Restore the queues without their time to live, so that old messages stay.")
  private boolean noTtl;

  void requireConsistent() {
    if (Boolean.FALSE.equals(all) && !named.isEmpty()) {
      throw StoreOptions.usage("--queue contradicts --no-queues");
    }
  }

  boolean isExplicit() {
    return Boolean.TRUE.equals(all) || !named.isEmpty();
  }

  /** Returns the queues of the backup that a restore can bring back. */
  List<QueueInBackup> available(TopicInBackup source, String topic) {
    List<QueueInBackup> queues =
        QueueDefinitions.stored(source.catalog(), source.topic().topicId()).stream()
            .filter(each -> !each.getInternal() && !QueueAttributes.isTemporary(each))
            .map(each -> QueueInBackup.of(source, each, topic, !noTtl))
            .toList();
    for (String name : named) {
      if (queues.stream().noneMatch(each -> isCalled(each, name))) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "the backup has no queue %s on topic %s"
                .formatted(Terminal.printable(name), source.name()));
      }
    }
    return queues;
  }

  boolean isNamed(QueueInBackup queue) {
    return named.stream().anyMatch(name -> isCalled(queue, name));
  }

  boolean includes(QueueInBackup queue, boolean byDefault) {
    return isNamed(queue) || (all == null ? byDefault && named.isEmpty() : all);
  }

  private static boolean isCalled(QueueInBackup queue, String name) {
    return queue.stored().getName().equals(name) || queue.shareGroup().equals(Optional.of(name));
  }
}
