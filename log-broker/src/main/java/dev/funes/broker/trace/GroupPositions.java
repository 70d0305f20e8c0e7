package dev.funes.broker.trace;

import dev.funes.broker.BrokerException;
import dev.funes.broker.Retry;
import dev.funes.proto.v1.DescribeGroupRequest;
import dev.funes.proto.v1.DescribeGroupResponse;
import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.proto.v1.FetchOffsetsResponse;
import dev.funes.proto.v1.GroupSummary;
import dev.funes.proto.v1.ListGroupsRequest;
import dev.funes.proto.v1.ListGroupsResponse;
import dev.funes.proto.v1.TracedGroup;
import dev.funes.proto.v1.TracedRecord;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The topics and committed offsets of the groups that the caller may describe, read once per
 * request.
 */
final class GroupPositions {
  private static final int GROUPS_MAX = 1_000;
  private static final int CONCURRENT_CALLS_MAX = 32;

  private final TraceCall call;

  /** By topic, group and partition. */
  private final Map<String, Map<String, Map<Integer, Long>>> offsets = new HashMap<>();

  private final Set<String> notes = new LinkedHashSet<>();
  private boolean loaded;

  GroupPositions(TraceCall call) {
    this.call = call;
  }

  List<TracedGroup> at(TracedRecord record) {
    if (!loaded) {
      loaded = true;
      try {
        load(call.elapsedMillis() + TraceCall.LOOKUP_MILLIS_MAX);
      } catch (BrokerException e) {
        notes.add("consumer groups may be missing: " + e.getMessage());
      }
    }
    List<TracedGroup> groups = new ArrayList<>();
    offsets
        .getOrDefault(record.getTopic(), Map.of())
        .forEach((name, byPartition) -> {
          TracedGroup.Builder group = TracedGroup.newBuilder().setGroup(name);
          Long committed = byPartition.get(record.getPartition());
          if (committed != null) {
            group.setCommittedOffset(committed).setPassed(committed > record.getOffset());
          }
          groups.add(group.build());
        });
    return groups;
  }

  /** Why groups may be missing. */
  Set<String> notes() {
    return notes;
  }

  private void load(long untilMillis) {
    Retry retry = Retry.forMillis(TraceCall.LOOKUP_MILLIS_MAX);
    ListGroupsResponse listed =
        call.await(
            retry.idempotent(() ->
                call.sources()
                    .groups()
                    .list(call.context(), ListGroupsRequest.getDefaultInstance())),
            untilMillis);
    List<GroupSummary> visible =
        listed.getGroupsList().stream()
            .filter(group -> group.getOffsetCount() > 0 || group.getMemberCount() > 0)
            .filter(group -> call.allows(Operation.DESCRIBE, Resource.group(group.getGroup())))
            .toList();
    if (visible.size() > GROUPS_MAX) {
      notes.add(
          "only the first %d of %d consumer groups were checked"
              .formatted(GROUPS_MAX, visible.size()));
    }
    List<GroupSummary> checked = visible.stream().limit(GROUPS_MAX).toList();
    ask(
        checked.stream().filter(group -> group.getOffsetCount() > 0),
        name -> retry.idempotent(() -> fetch(name)),
        this::add,
        untilMillis);
    ask(
        checked.stream().filter(group -> group.getMemberCount() > 0),
        name -> retry.idempotent(() -> describe(name)),
        this::addSubscriptions,
        untilMillis);
  }

  private <T> void ask(
      Stream<GroupSummary> groups,
      Function<String, CompletableFuture<T>> request,
      BiConsumer<String, T> add,
      long untilMillis) {
    for (List<String> some :
        groups
            .map(GroupSummary::getGroup)
            .gather(Gatherers.windowFixed(CONCURRENT_CALLS_MAX))
            .toList()) {
      Map<String, CompletableFuture<T>> calls = new HashMap<>();
      some.forEach(name -> calls.put(name, request.apply(name)));
      calls.forEach((name, response) -> add.accept(name, call.await(response, untilMillis)));
    }
  }

  private CompletableFuture<DescribeGroupResponse> describe(String group) {
    return call.sources()
        .groups()
        .describe(call.context(), DescribeGroupRequest.newBuilder().setGroup(group).build());
  }

  /** A running group may not have committed yet. */
  private void addSubscriptions(String group, DescribeGroupResponse described) {
    described.getPartitionsList().forEach(each -> offsetsOf(each.getTopic(), group));
    described
        .getMembersList()
        .forEach(member -> member.getTopicsList().forEach(topic -> offsetsOf(topic, group)));
  }

  private Map<Integer, Long> offsetsOf(String topic, String group) {
    return offsets
        .computeIfAbsent(topic, _ -> new TreeMap<>())
        .computeIfAbsent(group, _ -> new HashMap<>());
  }

  private CompletableFuture<FetchOffsetsResponse> fetch(String group) {
    return call.sources()
        .offsets()
        .fetch(call.context(), FetchOffsetsRequest.newBuilder().setGroup(group).build());
  }

  private void add(String group, FetchOffsetsResponse fetched) {
    for (var stored : fetched.getOffsetsList()) {
      offsetsOf(stored.getTopic(), group).put(stored.getPartition(), stored.getOffset());
    }
  }
}
