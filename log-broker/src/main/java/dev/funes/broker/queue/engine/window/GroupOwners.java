package dev.funes.broker.queue.engine.window;

import dev.funes.broker.queue.engine.step.QueueStep;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the message groups of a partition with their consumers while they have no leases, for
 * listeners that keep state. Order does not depend on it, so it is not stored, and a new leader
 * starts without owners. Not thread-safe.
 */
public final class GroupOwners {
  public static final int GROUPS_MAX = 10_000;

  /** A consumer loses its groups after this long without a lease or a request for records. */
  public static final long IDLE_MILLIS = 10_000;

  private static final class Owner {
    final Set<Long> keys = new HashSet<>();
    long idleSinceMillis = Long.MAX_VALUE;
  }

  private final UnsettledWindow window;

  /** The least recently leased group comes first. */
  private final SequencedMap<Long, String> byKey = new LinkedHashMap<>();

  private final Map<String, Owner> owners = new HashMap<>();

  public GroupOwners(UnsettledWindow window) {
    this.window = window;
  }

  public int size() {
    return byKey.size();
  }

  public @Nullable String ownerOf(long key) {
    return byKey.get(key);
  }

  /** The holder has just leased a record of the group. */
  public void claim(QueueStep step, long key, String holder) {
    if (!holder.equals(byKey.get(key))) {
      release(key);
      if (byKey.size() >= (step.hasSpareMemory() ? GROUPS_MAX : UnsettledWindow.RECORDS_MIN)) {
        release(byKey.firstEntry().getKey());
      }
      owners.computeIfAbsent(holder, _ -> new Owner()).keys.add(key);
      window.setOwner(key, holder);
    }
    byKey.putLast(key, holder);
  }

  /**
   * Frees the groups of the consumers that have left or stopped.
   *
   * @param waiting gives the holders that are waiting for records
   * @param mayLease tests whether a holder is still subscribed, and allowed to lease
   */
  public void releaseUnused(
      QueueStep step, Supplier<Set<String>> waiting, Predicate<String> mayLease) {
    if (owners.isEmpty()) {
      return;
    }
    Set<String> asking = waiting.get();
    Map.copyOf(owners)
        .forEach((holder, owner) -> {
          boolean isBusy = asking.contains(holder) || window.leasedByHolder().containsKey(holder);
          owner.idleSinceMillis =
              isBusy ? Long.MAX_VALUE : Math.min(owner.idleSinceMillis, step.elapsedMillis());
          if (owner.idleSinceMillis <= step.elapsedMillis() - IDLE_MILLIS
              || !mayLease.test(holder)) {
            List.copyOf(owner.keys).forEach(this::release);
          } else if (window.ready() > 0) {
            step.wakeIn(IDLE_MILLIS / 10);
          }
        });
  }

  /** Lets any consumer lease the group once it has no leases. */
  public void release(long key) {
    String holder = byKey.remove(key);
    if (holder != null) {
      window.setOwner(key, null);
      owners.computeIfPresent(
          holder, (_, owner) -> owner.keys.remove(key) && owner.keys.isEmpty() ? null : owner);
    }
  }
}
