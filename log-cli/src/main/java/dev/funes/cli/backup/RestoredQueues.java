package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.QueueInfo;
import dev.funes.cluster.FeatureLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The queues of one restore. Their states go to the engine, and then all of them appear at once.
 * Not thread-safe.
 */
final class RestoredQueues {
  private final Admin admin;
  private final String topic;
  private final List<String> plan = new ArrayList<>();

  /** The queues to create. */
  private final List<QueueInBackup> missing = new ArrayList<>();

  /** Those, and the ones that an earlier run has created. */
  private final List<QueueInBackup> chosen = new ArrayList<>();

  private final List<Long> restoreIds = new ArrayList<>();

  /** Checks the names, and writes nothing. */
  RestoredQueues(Admin admin, TopicInBackup source, RestoreTarget target, QueueChoice choice) {
    this.admin = admin;
    this.topic = target.topic();
    List<QueueInfo> live = admin.queues().listDefinitions();
    for (QueueInBackup queue : choice.available(source, target.topic())) {
      QueueInfo existing = live.stream().filter(queue::matches).findAny().orElse(null);
      if (!choice.includes(queue, target.kind() == RestoreTarget.Kind.NEW)) {
        if (existing == null) {
          plan.add("left out: " + queue.title());
        }
      } else if (queue.isStream() && !target.topic().equals(source.name())) {
        plan.add("left out: " + queue.title() + ", because a stream needs its own name");
      } else if (existing == null) {
        missing.add(queue);
        chosen.add(queue);
        plan.add(queue.description());
      } else {
        keep(queue, existing, target, choice.isNamed(queue));
      }
    }
    if (!missing.isEmpty()) {
      requireFeatureLevel();
    }
  }

  private void keep(
      QueueInBackup queue, QueueInfo existing, RestoreTarget target, boolean isNamed) {
    boolean isOriginal = target.isKept() && existing.id() == queue.stored().getQueueId();
    if (queue.wasRestoredAs(existing) && !isOriginal) {
      chosen.add(queue);
      plan.add(queue.title() + ": already restored");
    } else if (isOriginal && !isNamed) {
      plan.add(queue.title() + ": left as it is");
    } else {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "%s exists, and a restore overwrites nothing; stop its clients and delete it, name the other queues with --queue, or restore a copy with --as NAME --queues"
              .formatted(Terminal.printable(queue.title())));
    }
  }

  private void requireFeatureLevel() {
    int level;
    try {
      level = admin.describeCluster().featureLevel();
    } catch (FunesException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return; // The node then rejects the first queue.
    }
    if (level < FeatureLevel.RESTORED_STATE) {
      throw StoreOptions.usage(
          "restoring a queue requires feature level %d, but the cluster is at level %d; run 'funes cluster upgrade', or add --no-queues"
              .formatted(FeatureLevel.RESTORED_STATE, level));
    }
  }

  List<String> plan() {
    return plan;
  }

  List<QueueInBackup> missing() {
    return missing;
  }

  List<QueueInBackup> chosen() {
    return chosen;
  }

  /** It comes before the records, so that a rejected definition ends the command early. */
  void begin(long topicId) {
    missing.forEach(each -> restoreIds.add(each.begin(admin.queues().restores(), topicId)));
  }

  /** The topic must have its records. */
  void writeStates() throws IOException {
    for (int i = 0; i < missing.size(); i++) {
      missing.get(i).writeState(admin.queues().restores(), restoreIds.get(i));
    }
  }

  void finish(Consumer<String> out) {
    if (!missing.isEmpty()) {
      admin.queues().restores().finish(topic, restoreIds);
      missing.forEach(each -> out.accept("restored " + each.title()));
    }
  }
}
