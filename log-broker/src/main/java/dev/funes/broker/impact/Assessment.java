package dev.funes.broker.impact;

import dev.funes.broker.BrokerException;
import dev.funes.broker.dependants.ReferenceGraph;
import dev.funes.broker.dependants.VisibleNames;
import dev.funes.proto.v1.AffectedReference;
import dev.funes.proto.v1.AffectedResource;
import dev.funes.proto.v1.AssessChangesResponse;
import dev.funes.proto.v1.DescribeGroupResponse;
import dev.funes.proto.v1.GroupPartition;
import dev.funes.proto.v1.Queue;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Computes the response to one request. Not thread-safe. */
final class Assessment {
  /** A record that a shorter time limit removes this soon counts as removed by the change. */
  static final long SOON_MILLIS = 60_000;

  private final ImpactCall call;
  private final ChangeSet changes;
  private final RetentionForecasts forecasts;
  private final ReferenceGraph graph;
  private final ImpactReport report;

  Assessment(ImpactCall call, ChangeSet changes, RetentionForecasts forecasts) {
    this.call = call;
    this.changes = changes;
    this.forecasts = forecasts;
    this.graph =
        ReferenceGraph.of(changes.before, call.sources.queueLookup(), changes.policies.after());
    this.report = new ImpactReport(new VisibleNames(call.sources.authorizer(), call.caller, graph));
  }

  AssessChangesResponse run(@Nullable Predicate<Queue> mayDropDeadLetters) {
    addReferences();
    addRejection();
    changes.policies.noteTransientQueues(changes.before, report);
    changes.policies.noteSubscriptions(report);
    changes.deletedGroups.values().forEach(this::addGroup);
    try {
      new QueueLosses(
              changes,
              report,
              mayDropDeadLetters == null ? graph::mayDropDeadLetters : mayDropDeadLetters)
          .find(call);
      List<TopicLosses.Loss> losses = new TopicLosses(call, changes, report).find(forecasts);
      new TopicReaders(call, changes, report).addTo(losses);
    } catch (BrokerException e) {
      report.incomplete(e.error().message());
    }
    return report.response();
  }

  private void addReferences() {
    changes.createdQueues.values().forEach(graph::put);
    changes.alteredQueues.values().forEach(graph::put);
    changes.deleted.forEach(graph::remove);
    changes.deletedWithTopic.forEach((key, topic) -> {
      graph.remove(key);
      AffectedResource source = report.names.of(key);
      AffectedResource target = report.names.topic(topic);
      report.add(
          AffectedReference.newBuilder()
              .setSource(source)
              .setRelation("storage")
              .setTarget(target)
              .setDescription(
                  VisibleNames.text(source) + " would be deleted with " + VisibleNames.text(target))
              .build());
    });
    graph.broken().forEach(reference -> report.add(report.names.of(reference)));
  }

  /** Together with other deletions, the topic may lose its dependants first. */
  private void addRejection() {
    if (changes.deletedTopics.size() == 1
        && changes.topics.size() == 1
        && changes.deleted.isEmpty()) {
      try {
        call.await(() ->
            call.sources.guard().delete(call.caller, changes.topics.values().iterator().next()));
      } catch (BrokerException e) {
        report.note(e.error().message());
      }
    }
  }

  private void addGroup(DescribeGroupResponse group) {
    report.consumersOf(group);
    long offsets =
        group.getPartitionsList().stream().filter(GroupPartition::hasStoredOffset).count();
    long lag = group.getPartitionsList().stream().mapToLong(GroupPartition::getLagRecords).sum();
    if (offsets > 0) {
      report.note(
          report.names.group(group.getGroup()),
          "its position in %s would be lost, with %s still to read"
              .formatted(
                  ImpactReport.count(offsets, "partition"), ImpactReport.count(lag, "record")));
    }
  }
}
