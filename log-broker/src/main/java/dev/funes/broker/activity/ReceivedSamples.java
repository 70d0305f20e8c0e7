package dev.funes.broker.activity;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Copies the {@link VersionedSamples} of each Raft group from its newest leader. Only the sampling
 * thread calls it.
 */
final class ReceivedSamples<K, V> {
  private final class Copy {
    final Map<K, V> samples = new HashMap<>();
    long term;
    long version;
    int ageRounds;

    boolean isValid() {
      return ageRounds <= RaftGroupReports.VALID_ROUNDS;
    }
  }

  private final Map<Integer, Copy> copies = new HashMap<>();
  private Set<K> changed = new HashSet<>();

  void nextRound() {
    for (Copy copy : copies.values()) {
      if (copy.ageRounds++ == RaftGroupReports.VALID_ROUNDS) {
        changed.addAll(copy.samples.keySet());
      }
    }
  }

  /** Ignores the report of a former leader, and changes to another version than the copy's. */
  void offer(int raftGroup, long term, VersionedSamples.Changes<K, V> changes) {
    Copy known = copies.get(raftGroup);
    boolean replaces = changes.baseVersion() == 0;
    if (replaces
        ? known != null && known.isValid() && known.term > term
        : known == null || known.version != changes.baseVersion()) {
      return;
    }
    Copy copy = copies.computeIfAbsent(raftGroup, _ -> new Copy());
    if (!copy.isValid()) {
      changed.addAll(copy.samples.keySet());
    }
    List<K> removed =
        replaces
            ? copy.samples.keySet().stream()
                .filter(key -> !changes.samples().containsKey(key))
                .toList()
            : changes.removed();
    removed.forEach(copy.samples::remove);
    changed.addAll(removed);
    changes
        .samples()
        .forEach((key, sample) -> {
          if (!sample.equals(copy.samples.put(key, sample))) {
            changed.add(key);
          }
        });
    copy.term = term;
    copy.version = changes.version();
    copy.ageRounds = 0;
  }

  /** By Raft group. */
  Map<Integer, Long> versions() {
    Map<Integer, Long> versions = new HashMap<>();
    copies.forEach((id, copy) -> versions.put(id, copy.version));
    return versions;
  }

  boolean isValid(int raftGroup) {
    Copy copy = copies.get(raftGroup);
    return copy != null && copy.isValid();
  }

  /** The samples of a key from the Raft groups with a recent report. */
  Stream<V> valid(K key) {
    return find(key, Copy::isValid);
  }

  Stream<V> stale(K key) {
    return find(key, copy -> !copy.isValid());
  }

  /** Returns the keys whose samples, or their validity, have changed since the last call. */
  Set<K> takeChanged() {
    Set<K> taken = changed;
    changed = new HashSet<>();
    return taken;
  }

  private Stream<V> find(K key, Predicate<Copy> wanted) {
    return copies.values().stream()
        .filter(wanted)
        .map(copy -> copy.samples.get(key))
        .filter(Objects::nonNull);
  }
}
