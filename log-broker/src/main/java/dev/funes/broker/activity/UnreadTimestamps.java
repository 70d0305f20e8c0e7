package dev.funes.broker.activity;

import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the timestamps of first unread records, and counts unread records where there are gaps,
 * on the partition leaders. A position remembers its result, so a group that has stopped causes no
 * further reads. Only the sampling thread calls it.
 */
final class UnreadTimestamps {
  static final int LOOKUPS_MAX = 250;
  private static final int WAIT_MILLIS_MAX = 400;

  private record Lookup(PartitionLag position, PartitionLag.Unread unread) {}

  private final Function<List<OffsetQuery>, CompletableFuture<List<OffsetResult>>> offsets;
  private List<Lookup> lookups = List.of();
  private @Nullable CompletableFuture<List<OffsetResult>> inFlight;
  private int turn;

  UnreadTimestamps(Function<List<OffsetQuery>, CompletableFuture<List<OffsetResult>>> offsets) {
    this.offsets = offsets;
  }

  /**
   * Looks up as many positions as one round allows, unless earlier lookups are still in flight.
   *
   * @param wanted for each group and topic, its positions in order of priority
   */
  void lookUp(ClusterView view, List<List<PartitionLag>> wanted) {
    collect();
    if (inFlight != null || wanted.isEmpty()) {
      return;
    }
    List<OffsetQuery> queries = new ArrayList<>();
    lookups = new ArrayList<>();
    for (PartitionLag position : choose(wanted)) {
      Topic topic = view.topic(position.id.topicId());
      if (topic != null) {
        queries.add(position.unread().query(topic.name(), position.id.partition()));
        lookups.add(new Lookup(position, position.unread()));
      }
    }
    inFlight = offsets.apply(queries);
    ActivitySampler.await(List.of(inFlight), WAIT_MILLIS_MAX);
    collect();
  }

  /** Takes the first of every list, then the second, and so on. The lists take turns at leading. */
  private List<PartitionLag> choose(List<List<PartitionLag>> wanted) {
    List<List<PartitionLag>> lists = new ArrayList<>(wanted);
    turn = (turn + LOOKUPS_MAX) % lists.size();
    Collections.rotate(lists, -turn);
    List<PartitionLag> chosen = new ArrayList<>();
    for (int rank = 0; !lists.isEmpty() && chosen.size() < LOOKUPS_MAX; rank++) {
      int taken = rank;
      lists.stream()
          .limit(LOOKUPS_MAX - chosen.size())
          .forEach(list -> chosen.add(list.get(taken)));
      lists.removeIf(list -> list.size() == taken + 1);
    }
    return chosen;
  }

  private void collect() {
    if (inFlight == null || !inFlight.isDone()) {
      return;
    }
    List<OffsetResult> results = inFlight.isCompletedExceptionally() ? List.of() : inFlight.join();
    for (int i = 0; i < results.size(); i++) {
      Lookup lookup = lookups.get(i);
      if (results.get(i) instanceof OffsetResult.Found found) {
        lookup.position.lookedUp(lookup.unread, found);
      } else {
        lookup.position.lookupFailed();
      }
    }
    inFlight = null;
    lookups = List.of();
  }
}
