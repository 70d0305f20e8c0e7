package dev.funes.cli.backup;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.catalog.QueueDefinitions;
import dev.funes.broker.queue.catalog.QueueRules;
import dev.funes.broker.queue.engine.rows.ReplicaRows;
import dev.funes.broker.queue.engine.rows.StoredBacklog;
import dev.funes.broker.schema.StoredSemantics;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.format.SizeFormat;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.NewQueue;
import dev.funes.client.QueueInfo;
import dev.funes.client.QueuePosition;
import dev.funes.client.Removal;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfig;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.OverflowPolicy;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.Semantics;
import dev.funes.replication.backup.BackupPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * Re-creates the queues of a restored topic. Each starts at its first unsettled record, and the
 * later ones that it had settled are removed from it.
 */
final class RestoredQueues {
  /** For each partition of a queue. */
  private static final int REMOVALS_MAX = 100_000;

  private static final int POSITIONS_PER_REMOVAL = 1_000;

  private final Admin admin;
  private final Topic topic;
  private final String target;
  private final List<BackupPartition> partitions;
  private final List<Queue> queues;
  private final StoredSemantics semantics;

  RestoredQueues(
      Admin admin,
      Catalog catalog,
      int featureLevel,
      Topic topic,
      String target,
      List<BackupPartition> partitions) {
    this.admin = admin;
    this.topic = topic;
    this.target = target;
    this.partitions = partitions;
    this.semantics = new StoredSemantics(featureLevel, catalog);
    this.queues =
        QueueDefinitions.stored(catalog, topic.topicId()).stream()
            .filter(each -> !each.getInternal() && !QueueAttributes.isTemporary(each))
            .toList();
  }

  List<String> names() {
    return queues.stream().map(Queue::getName).toList();
  }

  /** A queue that does not own its topic cannot deduplicate, so the topic does that instead. */
  Map<String, String> topicConfigs() {
    Map<String, String> configs = new HashMap<>();
    for (Queue queue : queues) {
      long millis = queue.getSettings().getDeduplicateMillis();
      if (millis > topic.deduplication().millis()) {
        configs.put(TopicConfig.DEDUPLICATE_MS.key(), Long.toString(millis));
      }
      if (queue.getSettings().getDeduplicateMessageId()) {
        configs.put(TopicConfig.DEDUPLICATE_MESSAGE_ID.key(), "true");
      }
    }
    return configs;
  }

  /** Checks the names, and writes nothing. */
  List<RestoreStep> plan(Consumer<String> notices) {
    Map<String, String> topics =
        admin.queues().listDefinitions().stream()
            .collect(Collectors.toMap(QueueInfo::name, QueueInfo::topic));
    boolean canRemove =
        admin.describeClusterWithDetails().featureLevel() >= FeatureLevel.MESSAGE_REMOVAL;
    List<RestoreStep> steps = new ArrayList<>();
    for (Queue queue : queues) {
      List<StoredBacklog> backlogs = backlogs(queue, canRemove ? REMOVALS_MAX : 0);
      String group = queue.getAttributesMap().get(QueueAttributes.SHARE_GROUP);
      if (group != null && !queue.getOwnsTopic()) {
        steps.add(shareGroup(group, backlogs));
      } else if (queue.getSettings().hasStream() && isRenamed()) {
        steps.add(
            new RestoreStep(
                "stream " + queue.getName() + ": left out, because it needs its own name",
                _ -> {}));
      } else {
        steps.add(queue(queue, backlogs, topics, notices));
      }
    }
    return steps;
  }

  private List<StoredBacklog> backlogs(Queue queue, int removalsMax) {
    return IntStream.range(0, partitions.size())
        .mapToObj(i ->
            StoredBacklog.read(
                new ReplicaRows(partitions.get(i).rows(), queue.getQueueId()),
                i,
                i < queue.getStartOffsetsCount() ? queue.getStartOffsets(i) : 0,
                partitions.get(i).startOffset(),
                removalsMax))
        .toList();
  }

  private RestoreStep shareGroup(String group, List<StoredBacklog> backlogs) {
    Map<Integer, Long> starts = new TreeMap<>();
    backlogs.forEach(each -> starts.put(starts.size(), each.startOffset()));
    return new RestoreStep(
        "share group " + group + ": starts at its first unsettled record or dead letter",
        mirror ->
            admin
                .mirrors()
                .copyShareGroup(group, mirror, starts, Map.of(), /* promoting= */ false));
  }

  private RestoreStep queue(
      Queue queue,
      List<StoredBacklog> backlogs,
      Map<String, String> topics,
      Consumer<String> notices) {
    String name =
        !isRenamed()
            ? queue.getName()
            : queue.getName().equals(topic.name()) ? target : target + "." + queue.getName();
    // An interrupted run has created a queue that reads the target.
    boolean exists = topics.containsKey(name);
    if (exists && !target.equals(topics.get(name))) {
      throw new CommandFailure(
          ExitCode.CONFLICT, "queue " + name + " exists; restore under another name with --as");
    }
    QueueSettings settings = settings(queue, topics.keySet());
    CreateQueueRequest.Builder request =
        CreateQueueRequest.newBuilder()
            .setName(name)
            .setTopic(target)
            .setSettings(settings)
            .setClaimTopic(name.equals(target) && !settings.hasStream());
    queue.getAttributesMap().entrySet().stream()
        .filter(each -> !isRenamed() || !each.getKey().startsWith(QueueRules.DECLARED_PREFIX))
        .forEach(each -> request.putAttributes(each.getKey(), each.getValue()));
    backlogs.forEach(each -> request.addStartOffsets(each.startOffset()));
    String description =
        describe(name, backlogs)
            + (settings.getDeadLetters().equals(queue.getSettings().getDeadLetters())
                ? ""
                : "; it keeps its dead letters instead of forwarding them");
    return new RestoreStep(
        description,
        _ -> {
          if (!exists) {
            admin.queues().create(NewQueue.parse(request.build().toByteArray()));
          }
          try {
            removeSettled(name, backlogs);
          } catch (FunesException e) {
            if (!e.field().equals("protect")) {
              throw e;
            }
            notices.accept(
                "queue " + name + " is protected, so it may deliver settled messages again");
          }
          if (queue.getSettings().getProtect()) {
            admin.queues().alter(name, dev.funes.client.QueueSettings.DEFAULTS.withProtect(true));
          }
        });
  }

  private QueueSettings settings(Queue queue, Set<String> existing) {
    QueueSettings.Builder settings =
        queue.getSettings().toBuilder()
            .clearDeduplicateMillis()
            .clearDeduplicateMessageId()
            .clearProtect();
    if (!settings.getFilter().isEmpty() && semantics.isLegacyFilter(queue)) {
      settings.setFilterSemantics(Semantics.SEMANTICS_LEGACY);
    }
    DeadLetterPolicy policy = settings.getDeadLetters();
    // The dead letters of a copy must not reach the consumers of the original's.
    boolean keeps =
        isRenamed()
            ? policy.getAction() != DeadLetterPolicy.Action.DISCARD
            : policy.getAction() == DeadLetterPolicy.Action.TO_QUEUE
                && !existing.contains(policy.getTarget());
    if (keeps && policy.getAction() != DeadLetterPolicy.Action.KEEP) {
      settings.setDeadLetters(
          DeadLetterPolicy.newBuilder().setAction(DeadLetterPolicy.Action.KEEP));
      if (settings.getOverflow() == OverflowPolicy.OVERFLOW_POLICY_REJECT_AND_DEAD_LETTER) {
        settings.setOverflow(OverflowPolicy.OVERFLOW_POLICY_REJECT);
      }
    }
    return settings.build();
  }

  private static String describe(String name, List<StoredBacklog> backlogs) {
    StringBuilder line = new StringBuilder("queue " + name + ": its unsettled messages");
    long dead = backlogs.stream().mapToLong(StoredBacklog::deadLetters).sum();
    long leftOut = backlogs.stream().mapToLong(StoredBacklog::deadLettersLeftOut).sum();
    long repeated = backlogs.stream().mapToLong(StoredBacklog::settledLeftOut).sum();
    if (dead > 0) {
      line.append("; dead letters that become ready: ").append(SizeFormat.count(dead));
    }
    if (leftOut > 0) {
      line.append("; dead letters that are only in the topic: ").append(SizeFormat.count(leftOut));
    }
    if (repeated > 0) {
      line.append("; settled messages that it delivers again: up to ")
          .append(SizeFormat.count(repeated));
    }
    return line.toString();
  }

  private void removeSettled(String name, List<StoredBacklog> backlogs) {
    IntStream.range(0, backlogs.size())
        .boxed()
        .flatMap(i -> backlogs.get(i).settled().stream().map(each -> new QueuePosition(i, each)))
        .gather(Gatherers.windowFixed(POSITIONS_PER_REMOVAL))
        .forEach(positions -> admin.queues().remove(name, Removal.at(positions)));
  }

  private boolean isRenamed() {
    return !target.equals(topic.name());
  }
}
