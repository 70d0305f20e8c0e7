package dev.funes.broker.impact;

import dev.funes.broker.dependants.VisibleNames;
import dev.funes.proto.v1.AffectedConsumers;
import dev.funes.proto.v1.AffectedReference;
import dev.funes.proto.v1.AffectedResource;
import dev.funes.proto.v1.AssessChangesResponse;
import dev.funes.proto.v1.DescribeGroupResponse;
import dev.funes.proto.v1.QueueSummary;
import dev.funes.proto.v1.RecordLoss;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;

/** Collects the results of one assessment, and limits their number. Not thread-safe. */
final class ImpactReport {
  private static final int ENTRIES_MAX = 200;

  final VisibleNames names;

  private final List<RecordLoss.Builder> losses = new ArrayList<>();
  private final Map<String, AffectedConsumers> consumers = new LinkedHashMap<>();
  private final Set<AffectedReference> references = new LinkedHashSet<>();
  private final SequencedSet<String> notes = new LinkedHashSet<>();
  private boolean incomplete;

  ImpactReport(VisibleNames names) {
    this.names = names;
  }

  static String count(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }

  /** The caller may still add readers to the loss. */
  void add(RecordLoss.Builder loss) {
    if (loss.getRecords() > 0) {
      losses.add(loss);
    }
  }

  void add(AffectedReference reference) {
    references.add(reference);
  }

  void consumersOf(DescribeGroupResponse group) {
    consumers(group.getGroup(), names.group(group.getGroup()), group.getMembersCount());
  }

  void consumersOf(QueueSummary queue) {
    if (!queue.getQueue().getInternal()) {
      consumers(
          queue.getQueue().getName(), names.queue(queue.getQueue()), queue.getConsumerCount());
    }
  }

  void note(String note) {
    notes.add(note);
  }

  void note(AffectedResource subject, String note) {
    note(VisibleNames.text(subject) + ": " + note);
  }

  void incomplete(String reason) {
    incomplete = true;
    notes.addFirst("not all records at risk could be counted: " + reason);
  }

  AssessChangesResponse response() {
    losses.sort(
        Comparator.comparing(RecordLoss.Builder::getSideEffect)
            .thenComparingLong(RecordLoss.Builder::getRecords)
            .reversed());
    var response = AssessChangesResponse.newBuilder().setIncomplete(incomplete);
    first(losses, "losses").forEach(response::addLosses);
    return response
        .addAllConsumers(first(consumers.values(), "groups and queues with consumers"))
        .addAllReferences(first(references, "references"))
        .addAllNotes(first(notes, "notes"))
        .build();
  }

  private void consumers(String id, AffectedResource resource, int count) {
    if (count > 0) {
      consumers.put(
          resource.getKind() + " " + id,
          AffectedConsumers.newBuilder()
              .setResource(resource)
              .setCount(count)
              .setDescription(
                  VisibleNames.text(resource) + " has " + count(count, "connected consumer"))
              .build());
    }
  }

  private <T> List<T> first(Collection<T> all, String what) {
    if (all.size() > ENTRIES_MAX) {
      notes.addFirst("only %d of %d %s are listed".formatted(ENTRIES_MAX, all.size(), what));
    }
    return all.stream().limit(ENTRIES_MAX).toList();
  }
}
