package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.OpOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * C7: a consumer group receives every record below its committed offset, and a partition has one
 * owner at a time. A member releases a partition before another gets it, and cannot commit for a
 * partition that it has lost.
 */
final class GroupDelivery implements Check {
  private record Place(String group, int part) {}

  /**
   * A period in which a member owned a partition.
   *
   * @param generation the group generation of the assignment; never decreases
   */
  private record Tenure(
      String member, long generation, long fromNanos, long toNanos, boolean released) {}

  @Override
  public String name() {
    return "C7";
  }

  @Override
  public String title() {
    return "a consumer group skips no record, and a partition has one owner";
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    coverage(history, verdict);
    Map<Place, List<Tenure>> tenures = tenures(history);
    tenures.forEach((place, list) -> overlaps(place, list, history, verdict));
    for (Op op : history.ops()) {
      if (op instanceof Op.Commit commit && commit.outcome() == OpOutcome.OK) {
        checkCommitOwner(commit, tenures, history, verdict);
      }
    }
    return verdict.require("commits").done("tenures");
  }

  private static void coverage(History history, Verdict.Builder verdict) {
    Map<Place, TreeMap<Long, Long>> read = new HashMap<>(); // ranges read, start to end
    Map<Place, Set<Long>> begun = new HashMap<>(); // the members' start offsets
    Map<Place, Op.Commit> furthest = new HashMap<>();
    for (Op op : history.ops()) {
      switch (op) {
        case Op.Read each when each.reader() == Op.Reader.GROUP -> {
          verdict.count("records delivered", ReadQueries.count(each));
          read.computeIfAbsent(new Place(each.group(), each.part()), _ -> new TreeMap<>())
              .merge(each.fromOffset(), each.nextOffset(), Math::max);
        }
        case Op.Ownership own when own.change() == Op.Change.GAINED ->
            begun
                .computeIfAbsent(new Place(own.group(), own.part()), _ -> new HashSet<>())
                .add(own.position());
        case Op.Commit commit when commit.outcome() == OpOutcome.OK -> {
          verdict.count("commits", 1);
          furthest.merge(
              new Place(commit.group(), commit.part()),
              commit,
              (a, b) -> a.offset() >= b.offset() ? a : b);
        }
        default -> {}
      }
    }
    FinalLogs logs = FinalLogs.of(history);
    furthest.forEach((place, commit) -> {
      long logStart = logs.startOffset(place.part());
      long covered = 0;
      for (Map.Entry<Long, Long> range : read.getOrDefault(place, new TreeMap<>()).entrySet()) {
        long from = range.getKey();
        // A member without a committed offset starts after what retention has deleted.
        boolean contiguous =
            from <= covered
                || (from <= logStart && begun.getOrDefault(place, Set.of()).contains(from));
        if (!contiguous) {
          break;
        }
        covered = Math.max(covered, range.getValue());
      }
      if (covered < commit.offset()) {
        verdict.red(
            commit.endedNanos(),
            "group %s committed offset %d of %s, but no member received offset %d"
                .formatted(
                    place.group(),
                    commit.offset(),
                    history.info().partitionName(place.part()),
                    covered));
      }
    });
  }

  private static Map<Place, List<Tenure>> tenures(History history) {
    Map<Place, List<Tenure>> tenures = new HashMap<>();
    Map<Place, Map<String, Op.Ownership>> open = new HashMap<>();
    for (Op op : history.ops()) {
      if (!(op instanceof Op.Ownership own)) {
        continue;
      }
      Place place = new Place(own.group(), own.part());
      Map<String, Op.Ownership> held = open.computeIfAbsent(place, _ -> new HashMap<>());
      if (own.change() == Op.Change.GAINED) {
        held.put(own.member(), own);
        continue;
      }
      Op.Ownership gained = held.remove(own.member());
      if (gained != null) {
        tenures
            .computeIfAbsent(place, _ -> new ArrayList<>())
            .add(
                new Tenure(
                    own.member(),
                    gained.generation(),
                    gained.invokedNanos(),
                    own.invokedNanos(),
                    own.change() == Op.Change.RELEASED));
      }
    }
    open.forEach((place, held) ->
        held.forEach((member, gained) ->
            tenures
                .computeIfAbsent(place, _ -> new ArrayList<>())
                .add(
                    new Tenure(
                        member, gained.generation(), gained.invokedNanos(), Op.NEVER, false))));
    tenures.values().forEach(list -> list.sort((a, b) -> Long.compare(a.fromNanos, b.fromNanos)));
    return tenures;
  }

  /**
   * Checks that no tenure starts within a released one. For a lost tenure only the start is known.
   * Older generations are exempt: a paused member may learn of an assignment that it has already
   * lost, but then cannot commit.
   */
  private static void overlaps(
      Place place, List<Tenure> tenures, History history, Verdict.Builder verdict) {
    verdict.count("tenures", tenures.size());
    for (Tenure tenure : tenures) {
      for (Tenure other : tenures) {
        if (tenure.released
            && !other.member.equals(tenure.member)
            && other.generation >= tenure.generation
            && other.fromNanos > tenure.fromNanos
            && other.fromNanos < tenure.toNanos) {
          verdict.red(
              other.fromNanos,
              "group %s: %s owned %s from %.3f to %.3f s, but %s was assigned it during that time"
                  .formatted(
                      place.group(),
                      tenure.member,
                      history.info().partitionName(place.part()),
                      tenure.fromNanos / 1e9,
                      tenure.toNanos / 1e9,
                      other.member));
        }
      }
    }
  }

  /** Reports an accepted commit that started after another member was assigned the partition. */
  private static void checkCommitOwner(
      Op.Commit commit,
      Map<Place, List<Tenure>> tenures,
      History history,
      Verdict.Builder verdict) {
    Tenure latest = null;
    for (Tenure tenure :
        tenures.getOrDefault(new Place(commit.group(), commit.part()), List.of())) {
      if (tenure.fromNanos < commit.invokedNanos()
          && (latest == null || tenure.generation >= latest.generation)) {
        latest = tenure;
      }
    }
    if (latest != null && !latest.member.equals(commit.member())) {
      verdict.red(
          commit.invokedNanos(),
          "group %s accepted a commit of offset %d of %s from %s while %s owned the partition"
              .formatted(
                  commit.group(),
                  commit.offset(),
                  history.info().partitionName(commit.part()),
                  commit.member(),
                  latest.member));
    }
  }
}
