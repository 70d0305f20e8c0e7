package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.state.RowChanges;
import dev.funes.state.RowReader;
import dev.funes.state.StateTable;
import dev.funes.transaction.PartitionKeys;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link MoveState}s of a Raft group. Only the apply thread changes them, and any thread reads.
 */
public final class MoveStates {
  private final NavigableMap<PartitionId, MoveState> states = new ConcurrentSkipListMap<>();

  /** Loads the states from the database. */
  public MoveStates(RowReader rows) {
    rows.scan(
        StateTable.MOVES,
        new byte[0],
        (key, value) -> {
          states.put(PartitionKeys.partition(key), MoveState.decode(value));
          return true;
        });
  }

  /** For a restore: the former namespaces belong to the cluster of the backup. */
  public static void replaceNamespaces(
      RowReader rows, RowChanges changes, Function<PartitionId, List<String>> namespaces) {
    MoveStates stored = new MoveStates(rows);
    stored
        .all()
        .forEach((id, state) ->
            stored.put(changes, id, state.withInherited(state.epochShift(), namespaces.apply(id))));
  }

  /** Returns null if the partition has not been part of a move here. */
  public @Nullable MoveState of(PartitionId id) {
    return states.get(id);
  }

  /** See {@link MoveState#epochShift}. */
  public int epochShift(PartitionId id) {
    MoveState state = states.get(id);
    return state == null ? 0 : state.epochShift();
  }

  /** A live view. */
  public Map<PartitionId, MoveState> all() {
    return Collections.unmodifiableMap(states);
  }

  /** True if the partition is sealed, has moved away or has not arrived yet. */
  public boolean isClosed(PartitionId id) {
    MoveState state = states.get(id);
    return state != null && state.role() != MoveState.Role.OPEN;
  }

  /** True if one of the topic's {@link #isClosed closed} partitions matches. */
  public boolean anyClosed(long topicId, Predicate<PartitionId> matches) {
    return !states.isEmpty()
        && ofTopic(topicId).stream().anyMatch(id -> isClosed(id) && matches.test(id));
  }

  /** True if a partition of the topic has been part of a move here. */
  public boolean hasTopic(long topicId) {
    return !ofTopic(topicId).isEmpty();
  }

  private Set<PartitionId> ofTopic(long topicId) {
    return states.subMap(new PartitionId(topicId, 0), new PartitionId(topicId + 1, 0)).keySet();
  }

  void put(RowChanges rows, PartitionId id, MoveState state) {
    rows.put(StateTable.MOVES, PartitionKeys.prefix(id), state.encode());
    states.put(id, state);
  }

  /** Returns false if there was no state. */
  boolean delete(RowChanges rows, PartitionId id) {
    if (states.remove(id) == null) {
      return false;
    }
    rows.delete(StateTable.MOVES, PartitionKeys.prefix(id));
    return true;
  }
}
