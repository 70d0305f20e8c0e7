package dev.funes.broker.group;

import dev.funes.broker.GroupName;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.PeerClient;
import dev.funes.broker.RequestContext;
import dev.funes.broker.group.coordinator.GroupCoordinator;
import dev.funes.broker.routing.GroupRouting;
import dev.funes.broker.routing.NodeAddresses;
import dev.funes.broker.routing.OffsetLookup;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.group.ClassicRecord;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.DescribeGroupRequest;
import dev.funes.proto.v1.DescribeGroupResponse;
import dev.funes.proto.v1.GroupPartition;
import dev.funes.proto.v1.NodeAddress;
import dev.funes.replication.node.Replica;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import dev.funes.state.KeyedState;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Describes a consumer group: its members, and its offset and lag in each partition. */
final class GroupDescriptions {
  /** The lookups per partition: log start offset, end offset and first unread record. */
  private static final int QUERIES = 3;

  private record Row(Topic topic, int partition) {
    PartitionId id() {
      return topic.partition(partition);
    }
  }

  /** The group's membership, committed offsets and commit rates at the time of the request. */
  private record Snapshot(
      MembershipDescription membership,
      Map<PartitionId, CommittedOffset> committed,
      CommitRates rates) {}

  private final Replica replica;
  private final GroupCoordinator coordinator;
  private final GroupRouting routing;
  private final GroupStates states;
  private final OffsetLookup lookup;
  private final InstantSource clock;
  private final Executor executor;

  GroupDescriptions(
      Replica replica,
      GroupCoordinator coordinator,
      GroupRouting routing,
      GroupStates states,
      OffsetLookup lookup,
      InstantSource clock,
      Executor executor) {
    this.replica = replica;
    this.coordinator = coordinator;
    this.routing = routing;
    this.states = states;
    this.lookup = lookup;
    this.clock = clock;
    this.executor = executor;
  }

  CompletableFuture<DescribeGroupResponse> describe(
      RequestContext context, DescribeGroupRequest request) {
    GroupName.require(request.getGroup());
    return routing.route(
        request.getGroup(),
        context.forwarded(),
        () -> here(request.getGroup(), context.peers()),
        leader ->
            context
                .peers()
                .read(
                    leader,
                    request.toBuilder().setForwarded(true).build(),
                    DescribeGroupResponse.class));
  }

  private CompletableFuture<DescribeGroupResponse> here(String group, PeerClient peers) {
    CompletableFuture<KeyedState> current = states.current(group);
    return current
        .thenCompose(_ -> membership(group))
        .thenComposeAsync(
            membership -> {
              Snapshot snapshot = snapshot(group, membership, current.join());
              List<Row> rows = rows(snapshot);
              return lookup
                  .list(queries(rows, snapshot), false, peers)
                  .thenApply(results -> response(group, snapshot, rows, results));
            },
            executor);
  }

  private CompletableFuture<MembershipDescription> membership(String group) {
    return replica.consumerGroups().storedGroup(group) instanceof ClassicRecord classic
        ? CompletableFuture.completedFuture(ClassicMessages.membership(classic, replica.view()))
        : GroupProblems.mapped(replica.placement(), coordinator.describe(group))
            .thenApplyAsync(GroupMessages::membership, executor);
  }

  private Snapshot snapshot(String group, MembershipDescription membership, KeyedState state) {
    Map<PartitionId, CommittedOffset> committed = new HashMap<>();
    for (GroupOffset each : state.offsets(group)) {
      committed.put(new PartitionId(each.topicId(), each.partition()), each.offset());
    }
    return new Snapshot(membership, committed, CommitRates.of(state, group, clock.millis()));
  }

  private List<Row> rows(Snapshot snapshot) {
    Set<PartitionId> partitions = new HashSet<>(snapshot.membership.subscribed());
    partitions.addAll(snapshot.committed.keySet());
    List<Row> rows = new ArrayList<>();
    for (PartitionId partition : partitions) {
      Topic topic = states.topic(partition.topicId());
      if (topic != null && topic.hasPartition(partition.partition())) {
        rows.add(new Row(topic, partition.partition()));
      }
    }
    rows.sort(
        Comparator.<Row, String>comparing(row -> row.topic.name())
            .thenComparingInt(Row::partition));
    return rows;
  }

  private static List<OffsetQuery> queries(List<Row> rows, Snapshot snapshot) {
    List<OffsetQuery> queries = new ArrayList<>(rows.size() * QUERIES);
    for (Row row : rows) {
      CommittedOffset committed = snapshot.committed.get(row.id());
      OffsetQuery latest = OffsetQuery.latest(row.topic.name(), row.partition);
      queries.add(OffsetQuery.earliest(row.topic.name(), row.partition));
      queries.add(latest);
      queries.add(
          committed == null
              ? latest
              : OffsetQuery.unread(
                  row.topic.name(), row.partition, committed.offset(), Long.MAX_VALUE));
    }
    return queries;
  }

  private DescribeGroupResponse response(
      String group, Snapshot snapshot, List<Row> rows, List<OffsetResult> results) {
    DescribeGroupResponse.Builder response =
        snapshot.membership.description().toBuilder().setGroup(group);
    NodeAddress address = NodeAddresses.of(replica.placement(), replica.self());
    if (address != null) {
      response.setCoordinator(address);
    }
    for (int i = 0; i < rows.size(); i++) {
      List<OffsetResult> found = results.subList(i * QUERIES, (i + 1) * QUERIES);
      response.addPartitions(partition(rows.get(i), snapshot, found));
    }
    return response.build();
  }

  private GroupPartition partition(Row row, Snapshot snapshot, List<OffsetResult> found) {
    GroupPartition.Builder partition =
        GroupPartition.newBuilder()
            .setTopic(row.topic.name())
            .setPartition(row.partition)
            .setRecordsPerSecond(snapshot.rates.perSecond(row.id()));
    MembershipDescription.Owner owner = snapshot.membership.owners().get(row.id());
    if (owner != null) {
      partition.setMemberId(owner.memberId()).setRevoking(owner.revoking());
    }
    boolean isKnown =
        found.get(0) instanceof OffsetResult.Found && found.get(1) instanceof OffsetResult.Found;
    @Nullable PartitionLog log = isKnown ? null : replica.log(row.id());
    // A partition without a leader is shown as this node last knew it, and without a lag.
    partition
        .setLogStartOffset(isKnown ? found.get(0).offset() : log == null ? 0 : log.logStartOffset())
        .setEndOffset(isKnown ? found.get(1).offset() : log == null ? 0 : log.endOffset());
    CommittedOffset committed = snapshot.committed.get(row.id());
    if (committed == null) {
      return partition.build();
    }
    partition
        .setStoredOffset(committed.offset())
        .setCommitTimeMillis(committed.commitTimeMillis())
        .setMetadata(committed.metadata());
    if (isKnown) {
      setLag(partition, found.get(2));
    }
    return partition.build();
  }

  private void setLag(GroupPartition.Builder partition, OffsetResult next) {
    long from = Math.max(partition.getStoredOffset(), partition.getLogStartOffset());
    long offsets = Math.max(0, partition.getEndOffset() - from);
    long lag = next instanceof OffsetResult.Found found ? found.records().orElse(offsets) : offsets;
    partition.setLagRecords(lag);
    if (lag == 0) {
      partition.setLagMillis(0);
    } else if (next instanceof OffsetResult.Found(long _, OptionalLong timestamp, var _, var _)
        && timestamp.isPresent()) {
      partition.setLagMillis(Math.max(0, clock.millis() - timestamp.getAsLong()));
    }
  }
}
