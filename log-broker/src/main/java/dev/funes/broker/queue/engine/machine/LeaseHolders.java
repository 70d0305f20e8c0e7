package dev.funes.broker.queue.engine.machine;

import dev.funes.broker.queue.engine.rows.HolderNames;
import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.broker.queue.engine.rows.RowKeys;
import dev.funes.broker.queue.engine.rows.RowValues;
import dev.funes.broker.queue.engine.rows.SubscribedHolder;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.step.RecordRules;
import dev.funes.proto.v1.ConsumerDetails;
import dev.funes.proto.v1.HolderRenewal;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a queue's holders in one Raft group, and which of them may lease. Only the exclusive or
 * single active consumer is stored, so that it keeps its place when leadership moves. The others
 * register again.
 */
public final class LeaseHolders {
  /** A holder loses its leases after this long without a call or a renewal of its roster. */
  public static final long TIMEOUT_MILLIS = 10_000;

  private static final class Holder {
    long epoch = Long.MIN_VALUE;
    boolean attached;
    boolean left;
    long seenMillis;
    @Nullable ConsumerDetails details;
    @Nullable SubscribedHolder subscriber;
    HolderRoster.@Nullable Member member;

    long endMillis() {
      long aliveMillis = member == null ? seenMillis : Math.max(seenMillis, member.aliveMillis());
      return aliveMillis == Long.MAX_VALUE ? aliveMillis : aliveMillis + TIMEOUT_MILLIS;
    }

    void leaveRoster() {
      if (member != null) {
        member.lapse();
        member = null;
      }
    }
  }

  private final RowDraft rows;
  private final Supplier<Stream<String>> leasing;
  private final Map<String, Holder> holders = new TreeMap<>();
  private final NavigableSet<SubscribedHolder> subscribers =
      new TreeSet<>(SubscribedHolder.PRECEDENCE);
  private @Nullable SubscribedHolder stored;
  private long usedMillis;

  private Runnable wake = () -> {};

  /** True if a holder has joined or left a roster since the timeout was computed. */
  private volatile boolean rosterChanged;

  /** No holder times out earlier. */
  private long timeoutMillis = Long.MAX_VALUE;

  /**
   * @param leasing gives the holders that have leases
   */
  LeaseHolders(RowDraft rows, Supplier<Stream<String>> leasing, long elapsedMillis) {
    this.leasing = leasing;
    this.rows = rows;
    this.usedMillis = elapsedMillis;
    byte[] row = rows.get(RowKeys.soleConsumer());
    if (row != null) {
      stored = RowValues.subscriber(row);
      subscribe(see(stored.holder(), elapsedMillis), stored);
    }
  }

  /** Sets the action that asks for a step, from any thread, when a roster drops a holder. */
  public void onRosterChange(Runnable action) {
    wake = action;
  }

  /** Keeps a holder alive for as long as its roster is renewed and its epoch stays the same. */
  public void enroll(QueueStep step, String name, HolderRoster.Member member) {
    Holder holder = see(name, step.elapsedMillis());
    holder.leaveRoster();
    holder.member = member;
    rosterChanged = true;
    member.accept(() -> {
      rosterChanged = true;
      wake.run();
    });
  }

  /** Makes the holders register again, with the state machine that replaces this one. */
  public void close() {
    holders.values().forEach(Holder::leaveRoster);
  }

  public Collection<SubscribedHolder> subscribers() {
    return subscribers;
  }

  public long unusedMillis(long elapsedMillis) {
    return subscribers.isEmpty() ? Math.max(0, elapsedMillis - usedMillis) : 0;
  }

  /** Gives a holder whose leases were loaded the time to announce itself. */
  void expect(String name, long elapsedMillis) {
    if (HolderNames.isConsumer(name)) {
      see(name, elapsedMillis);
    }
  }

  /** Returns false if the holder has a greater epoch, or has left in this one. */
  public boolean isCurrent(String name, long epoch) {
    Holder holder = holders.get(name);
    return holder == null || epoch > holder.epoch || (epoch == holder.epoch && !holder.left);
  }

  public boolean isSubscribed(String name) {
    Holder holder = holders.get(name);
    return holder != null && holder.subscriber != null;
  }

  /** Returns null until the holder's node has described it to this leader. */
  public @Nullable ConsumerDetails details(String name) {
    Holder holder = holders.get(name);
    return holder == null ? null : holder.details;
  }

  boolean contains(String name) {
    return holders.containsKey(name);
  }

  /** Notes a call that leases, whose epoch {@link #isCurrent}. */
  void use(QueueStep step, String name, long epoch) {
    usedMillis = step.elapsedMillis();
    if (!name.isEmpty()) {
      enter(step, name, epoch);
    }
  }

  /** Returns false if the holder has attached in this epoch before. The epoch must be current. */
  public boolean attach(QueueStep step, HolderRenewal renewal) {
    Holder holder = enter(step, renewal.getHolder(), renewal.getEpoch());
    boolean first = !holder.attached;
    holder.attached = true;
    return first;
  }

  /**
   * Returns false if exclusive use keeps the holder from subscribing. The epoch must be current.
   */
  public boolean keep(QueueStep step, HolderRenewal renewal) {
    Holder holder = enter(step, renewal.getHolder(), renewal.getEpoch());
    holder.details = renewal.hasDetails() ? renewal.getDetails() : null;
    SubscribedHolder before = unsubscribe(holder, step);
    if (!renewal.getSubscribed()) {
      return true;
    }
    if (!subscribers.isEmpty() && (renewal.getExclusive() || subscribers.first().exclusive())) {
      return false;
    }
    long sinceMillis = before == null ? renewal.getSubscribedMillis() : before.sinceMillis();
    subscribe(
        holder,
        new SubscribedHolder(
            renewal.getHolder(),
            sinceMillis,
            renewal.getExclusive(),
            step.rules().isQuorum() ? renewal.getPriority() : 0));
    return true;
  }

  /** Returns false if the holder has a greater epoch. Its epoch is remembered until the timeout. */
  public boolean leave(QueueStep step, HolderRenewal renewal) {
    Holder known = holders.get(renewal.getHolder());
    if (known != null && known.epoch > renewal.getEpoch()) {
      return false;
    }
    Holder holder = enter(step, renewal.getHolder(), renewal.getEpoch());
    holder.left = true;
    holder.leaveRoster();
    unsubscribe(holder, step);
    return true;
  }

  /**
   * True unless another holder is the exclusive or single active consumer. One that has taken over
   * by its priority waits until the previous one has settled its records.
   */
  public boolean mayLease(RecordRules rules, String name) {
    SubscribedHolder sole = sole(rules);
    return sole == null
        || (sole.holder().equals(name)
            && !(rules.isQuorum()
                && leasing.get().anyMatch(other -> !other.equals(name) && isSubscribed(other))));
  }

  /**
   * Removes the holders that have timed out.
   *
   * @param release releases a holder's leases, and returns false if some remain
   */
  void expire(QueueStep step, Predicate<String> release) {
    if (step.elapsedMillis() < timeoutMillis && !rosterChanged) {
      return;
    }
    rosterChanged = false;
    timeoutMillis = Long.MAX_VALUE;
    for (var each = holders.entrySet().iterator(); each.hasNext(); ) {
      Map.Entry<String, Holder> entry = each.next();
      Holder holder = entry.getValue();
      long endMillis = holder.endMillis();
      if (endMillis <= step.elapsedMillis() && release.test(entry.getKey())) {
        unsubscribe(holder, step);
        each.remove();
      } else {
        timeoutMillis = Math.min(timeoutMillis, endMillis);
      }
    }
  }

  void flush(QueueStep step) {
    if (timeoutMillis != Long.MAX_VALUE) {
      step.wakeIn(timeoutMillis - step.elapsedMillis());
    }
    SubscribedHolder sole = sole(step.rules());
    if (sole == null && stored != null) {
      rows.delete(RowKeys.soleConsumer());
    } else if (sole != null && !sole.stored().equals(stored)) {
      rows.put(RowKeys.soleConsumer(), RowValues.of(sole));
    }
    stored = sole == null ? null : sole.stored();
  }

  private @Nullable SubscribedHolder sole(RecordRules rules) {
    SubscribedHolder first = subscribers.isEmpty() ? null : subscribers.first();
    return first != null && (first.exclusive() || rules.settings().getSingleActiveConsumer())
        ? first
        : null;
  }

  private Holder enter(QueueStep step, String name, long epoch) {
    Holder holder = see(name, step.elapsedMillis());
    if (epoch > holder.epoch) {
      holder.epoch = epoch;
      holder.attached = false;
      holder.left = false;
      holder.leaveRoster();
    }
    return holder;
  }

  private Holder see(String name, long elapsedMillis) {
    Holder holder = holders.computeIfAbsent(name, _ -> new Holder());
    holder.seenMillis = elapsedMillis;
    timeoutMillis = Math.min(timeoutMillis, elapsedMillis + TIMEOUT_MILLIS);
    return holder;
  }

  private void subscribe(Holder holder, SubscribedHolder subscriber) {
    holder.subscriber = subscriber;
    subscribers.add(subscriber);
  }

  private @Nullable SubscribedHolder unsubscribe(Holder holder, QueueStep step) {
    SubscribedHolder before = holder.subscriber;
    if (before != null) {
      subscribers.remove(before);
      holder.subscriber = null;
      usedMillis = step.elapsedMillis();
    }
    return before;
  }
}
