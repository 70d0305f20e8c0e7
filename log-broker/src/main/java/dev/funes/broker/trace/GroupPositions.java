package dev.funes.broker.trace;

import dev.funes.broker.BrokerException;
import dev.funes.broker.Retry;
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
import java.util.stream.Gatherers;

/** The committed offsets of the groups that the caller may describe, read once per request. */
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
        .forEach(
            (name, byPartition) -> {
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
            retry.idempotent(
                () ->
                    call.sources()
                        .groups()
                        .list(call.context(), ListGroupsRequest.getDefaultInstance())),
            untilMillis);
    List<String> names =
        listed.getGroupsList().stream()
            .filter(group -> group.getOffsetCount() > 0)
            .map(GroupSummary::getGroup)
            .filter(name -> call.allows(Operation.DESCRIBE, Resource.group(name)))
            .toList();
    if (names.size() > GROUPS_MAX) {
      notes.add(
          "only the first %d of %d consumer groups were checked"
              .formatted(GROUPS_MAX, names.size()));
    }
    for (List<String> some :
        names.stream()
            .limit(GROUPS_MAX)
            .gather(Gatherers.windowFixed(CONCURRENT_CALLS_MAX))
            .toList()) {
      Map<String, CompletableFuture<FetchOffsetsResponse>> calls = new HashMap<>();
      some.forEach(name -> calls.put(name, retry.idempotent(() -> fetch(name))));
      calls.forEach((name, fetched) -> add(name, call.await(fetched, untilMillis)));
    }
  }

  private CompletableFuture<FetchOffsetsResponse> fetch(String group) {
    return call.sources()
        .offsets()
        .fetch(call.context(), FetchOffsetsRequest.newBuilder().setGroup(group).build());
  }

  private void add(String group, FetchOffsetsResponse fetched) {
    for (var stored : fetched.getOffsetsList()) {
      offsets
          .computeIfAbsent(stored.getTopic(), _ -> new TreeMap<>())
          .computeIfAbsent(group, _ -> new HashMap<>())
          .put(stored.getPartition(), stored.getOffset());
    }
  }
}
