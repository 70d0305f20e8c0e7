package dev.funes.broker.queue.engine.machine;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.engine.partition.LeaseGrant;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.step.RecordRules;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.LeaseRecordsResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The lease calls that wait for records. Calls of one priority are served in the order of their
 * arrival, and each gets an equal share of the ready records, up to its credit. A consumer gets
 * none while one with a higher priority has credit, unless one of its message groups has a record.
 */
public final class LeaseWaiters {
  private static final int CALLS_MAX = 20_000;
  private static final long FULL_RETRY_MILLIS = 1_000;

  /** How long an empty response is delayed while steps are still skipping records. */
  private static final long UNFINISHED_MILLIS_MAX = 2_000;

  /**
   * If the notified callers do not lease the available records, others are notified after this
   * long.
   */
  private static final long ANNOUNCE_AGAIN_MILLIS = 20;

  private static final Comparator<LeaseCall> BY_PRIORITY =
      Comparator.comparingInt(LeaseCall::priority).reversed();

  private final QueueStateMachine machine;
  private final SpareCredit spare = new SpareCredit();
  private final DeliveryPermits permits = new DeliveryPermits();
  private List<LeaseCall> calls = new ArrayList<>();
  private int rotation;
  private TailDemand demand = TailDemand.NONE;

  /** The highest priority of a consumer that has credit left in this step. */
  private int leadingPriority;

  /** The credit that waits in this step only because of that consumer. */
  private long outrankedCredit;

  LeaseWaiters(QueueStateMachine machine) {
    this.machine = machine;
  }

  public List<LeaseCall> calls() {
    return calls;
  }

  /** The holders that wait for records, or have credit left and are about to ask again. */
  public Set<String> askingHolders() {
    Set<String> asking = new HashSet<>(spare.holders());
    calls.forEach(call -> asking.add(call.holder()));
    return asking;
  }

  public DeliveryPermits permits() {
    return permits;
  }

  /** The demand that the last step has left. */
  public TailDemand demand() {
    return demand;
  }

  void add(LeaseCall call) {
    if (calls.size() < CALLS_MAX) {
      calls.add(call);
    } else {
      call.fail(
          BrokerErrors.retry(
              "the queue has " + CALLS_MAX + " waiting requests, which is the limit",
              FULL_RETRY_MILLIS),
          false);
    }
  }

  /**
   * Drops the calls that were cancelled or replaced. Returns the credit of the consumers that were
   * waiting before this step.
   */
  long prune(QueueStep step) {
    permits.beginStep(step);
    spare.expire(step, machine.holders());
    outrankedCredit = 0;
    long credit = 0;
    for (LeaseCall call : calls) {
      boolean continues = spare.remove(call.holder());
      if (!machine.holders().isCurrent(call.holder(), call.epoch())) {
        call.failAsReplaced();
      } else if ((call.hasWaited() || continues) && mayLease(step, call)) {
        credit += call.credit();
      }
    }
    calls.removeIf(call -> call.result().isDone());
    return credit + spareCredit(step);
  }

  /** Returns the credit that consumers are about to use. */
  public long spareCredit(QueueStep step) {
    return spare.total(step) + outrankedCredit;
  }

  /** True if a consumer would take another record. Call it after {@link #serve}. */
  boolean hasCredit(QueueStep step) {
    return spareCredit(step) > 0
        || calls.stream().anyMatch(call -> call.credit() > 0 && mayLease(step, call));
  }

  /** Leases records, and responds to the calls that got some or have waited long enough. */
  void serve(QueueStep step) {
    demand = TailDemand.NONE;
    machine.isolated().update(step);
    if (calls.isEmpty()) {
      return;
    }
    calls.sort(BY_PRIORITY);
    leadingPriority = spare.highestPriority(step);
    Map<LeaseCall, LeaseGrant> served = lease(step);
    continueGroups(step, served);
    List<QueuePartitionState> withRecords = withRecords(step);

    long unannounced = permits.limit(ready(withRecords));
    List<LeaseCall> staying = new ArrayList<>();
    for (LeaseCall call : calls) {
      boolean hasFollower = !withFollowers(step, call).isEmpty();
      boolean hasRecords = hasFollower || isAvailable(step, call, withRecords);
      LeaseGrant grant = served.get(call);
      List<Delivery> deliveries = grant == null ? List.of() : grant.deliveries();
      boolean available =
          (hasFollower || (hasRecords && !isOutranked(call)))
              && permits.admits(step, call, deliveries.size());
      long leftMillis = call.deadlineMillis() - step.elapsedMillis();
      boolean over = leftMillis <= (step.isUnfinished() ? -UNFINISHED_MILLIS_MAX : 0);
      int declinedBytes = grant == null ? 0 : grant.declinedBytes();
      boolean declinedLastAttempt = grant != null && grant.isolation().hasDeclined();
      boolean followsTail = !hasRecords && call.waitsWithCredit() && mayLease(step, call);
      if (!deliveries.isEmpty()
          || declinedBytes > 0
          || declinedLastAttempt
          || over
          || isAbandoned(call)
          || (available
              && call.recordsMax() == 0
              && (hasFollower || call.isSelective() || unannounced-- > 0))) {
        if (mayLease(step, call)) {
          spare.keep(step, call, deliveries.size());
        }
        if (followsTail
            && demand == TailDemand.NONE
            && call.isSubscription()
            && deliveries.size() < call.credit()) {
          demand = TailDemand.RETURNING;
        }
        machine.respond(
            call,
            LeaseRecordsResponse.newBuilder()
                .addAllDeliveries(deliveries)
                .setAvailable(available)
                .setDeclinedBytes(declinedBytes)
                .setDeclinedLastAttempt(declinedLastAttempt)
                .build());
      } else {
        call.waits();
        staying.add(call);
        demand = followsTail ? TailDemand.WAITING : demand;
        outrankedCredit += hasRecords && !available ? call.credit() : 0;
        step.wakeIn(hasRecords || leftMillis <= 0 ? ANNOUNCE_AGAIN_MILLIS : leftMillis);
      }
    }
    calls = staying;
    permits.requestWanted(() -> ready(List.copyOf(machine.partitions())));
  }

  private Map<LeaseCall, LeaseGrant> lease(QueueStep step) {
    List<QueuePartitionState> withRecords = withRecords(step);
    Map<LeaseCall, LeaseGrant> served = new HashMap<>();
    boolean isDrained = withRecords.isEmpty();
    if (isDrained && !machine.selectors().isActive()) {
      return served;
    }
    List<LeaseCall> takers = new ArrayList<>();
    for (LeaseCall call : calls) {
      if (isTaker(step, call)) {
        takers.add(call);
      } else if (mayLease(step, call)) {
        noteCredit(call, 0);
      }
    }
    long ready = ready(withRecords);
    Map<List<Object>, List<LeaseCall>> rivals = new HashMap<>();
    for (LeaseCall call : takers) {
      if (call.isSelective()) {
        rivals.computeIfAbsent(call.competition(), _ -> new ArrayList<>()).add(call);
      }
    }
    int priorityEnd = 0;
    for (int i = 0; i < takers.size(); i++) {
      LeaseCall call = takers.get(i);
      if (isOutranked(call) || (isDrained && !call.isSelective())) {
        continue;
      }
      while (priorityEnd < takers.size() && takers.get(priorityEnd).priority() >= call.priority()) {
        priorityEnd++;
      }
      if (call.isSelective()) {
        List<LeaseCall> same = rivals.remove(call.competition());
        ready -= same == null ? 0 : leaseMatches(step, same, priorityEnd - i, served);
        continue;
      }
      long share = Math.ceilDiv(ready, priorityEnd - i);
      LeaseGrant grant = call.newGrant(step, permits.limit(call, Math.max(1, share)));
      fill(step, call, grant, withRecords);
      served.put(call, grant);
      ready -= grant.deliveries().size();
      noteCredit(call, grant.deliveries().size());
      isDrained |= grant.hasCapacity() && call.readsAll();
    }
    return served;
  }

  /**
   * Serves the calls of one selector, and returns the number of their records.
   *
   * @param takers the calls that share the ready records, including these
   */
  private long leaseMatches(
      QueueStep step, List<LeaseCall> same, int takers, Map<LeaseCall, LeaseGrant> served) {
    List<QueuePartitionState> sources = List.copyOf(machine.partitions());
    long share = Math.max(1, Math.ceilDiv(ready(sources), takers));
    Map<LeaseCall, LeaseGrant> grants = new LinkedHashMap<>();
    same.forEach(call -> grants.put(call, call.newGrant(step, share)));
    deal(step, grants, sources);
    served.putAll(grants);
    return grants.values().stream().mapToLong(grant -> grant.deliveries().size()).sum();
  }

  /** Serves the calls that got nothing, although there are records that only they may lease. */
  private void continueGroups(QueueStep step, Map<LeaseCall, LeaseGrant> served) {
    if (!QueueAttributes.hasMessageGroups(step.rules().queue())) {
      return;
    }
    if (step.deliveryBytes() == 0) {
      step.beginPhase(); // The search for other consumers may have used the whole budget.
    }
    for (LeaseCall call : calls) {
      LeaseGrant earlier = served.get(call);
      List<QueuePartitionState> partitions = withFollowers(step, call);
      if (!partitions.isEmpty()
          && (earlier == null
              || (earlier.deliveries().isEmpty() && !earlier.isolation().hasDeclined()))) {
        LeaseGrant grant = call.newGrant(step, permits.limit(call, call.recordsMax()));
        fill(step, call, grant, partitions);
        served.put(call, grant);
      }
    }
  }

  private List<QueuePartitionState> withFollowers(QueueStep step, LeaseCall call) {
    return QueueAttributes.hasMessageGroups(step.rules().queue())
            && !call.isSelective()
            && mayLease(step, call)
        ? machine.partitions().stream()
            .filter(state -> call.reads(state) && state.leasesLeft(step) > 0)
            .filter(state -> state.cursor().hasFollower(step, call.holder()))
            .toList()
        : List.of();
  }

  private void noteCredit(LeaseCall call, int delivered) {
    if (call.isSubscription() && delivered < call.credit()) {
      leadingPriority = Math.max(leadingPriority, call.priority());
    }
  }

  /** A single request is never held back, because it would take the queue for empty. */
  private boolean isOutranked(LeaseCall call) {
    return call.isSubscription() && call.priority() < leadingPriority;
  }

  /**
   * Serves calls with the same selector. The number of its matches is unknown, so they take small
   * portions in turn.
   */
  private void deal(
      QueueStep step, Map<LeaseCall, LeaseGrant> grants, List<QueuePartitionState> sources) {
    List<LeaseCall> open = new ArrayList<>(grants.keySet());
    open.removeIf(call -> !prepare(step, call, requireNonNull(grants.get(call))));
    while (!open.isEmpty()) {
      boolean isAlone = open.size() == 1;
      open.removeIf(call -> {
        LeaseGrant grant = requireNonNull(grants.get(call));
        int before = grant.deliveries().size();
        int portion = isAlone ? call.recordsMax() - before : Math.max(1, before / 8);
        grant.allow((int) permits.limit(call, portion));
        take(step, call, grant, sources);
        return isAlone
            || grant.deliveries().size() - before < portion
            || grant.isolation().isAlone();
      });
    }
  }

  private void fill(
      QueueStep step, LeaseCall call, LeaseGrant grant, List<QueuePartitionState> withRecords) {
    if (prepare(step, call, grant)) {
      take(step, call, grant, withRecords);
    }
  }

  /** Returns false if the call may get nothing. */
  private boolean prepare(QueueStep step, LeaseCall call, LeaseGrant grant) {
    if (QueueAttributes.hasStickyGroups(step.rules().queue())
        && machine.holders().isSubscribed(grant.holder())) {
      grant.ownGroups(machine.selectors()::endsGroup);
    }
    return machine.isolated().prepare(step, call, grant);
  }

  /** Each grant starts at another partition, so that none is starved. */
  private void take(
      QueueStep step, LeaseCall call, LeaseGrant grant, List<QueuePartitionState> withRecords) {
    List<QueuePartitionState> partitions =
        call.readsAll() ? withRecords : withRecords.stream().filter(call::reads).toList();
    int before = grant.deliveries().size();
    int first = 0;
    while (first < partitions.size() && partitions.get(first).partition() < rotation) {
      first++;
    }
    for (int i = 0; i < partitions.size() && grant.hasCapacity(); i++) {
      QueuePartitionState state = partitions.get((first + i) % partitions.size());
      call.lease(step, state, grant);
      machine.isolated().granted(call, grant, state);
      // A record that must be alone can only be the first of a grant.
      rotation = state.partition() + (grant.isolation().hasDeclined() ? 0 : 1);
    }
    permits.use(call, grant.deliveries().size() - before);
  }

  private List<QueuePartitionState> withRecords(QueueStep step) {
    List<QueuePartitionState> withRecords = new ArrayList<>();
    boolean searches =
        calls.stream().anyMatch(call -> !call.isSelective() && withFollowers(step, call).isEmpty());
    for (QueuePartitionState state : machine.partitions()) {
      if (state.cursor().hasRecord(step, searches) && state.leasesLeft(step) > 0) {
        withRecords.add(state);
      }
    }
    return withRecords;
  }

  /** An upper bound on the records that can be leased. */
  private static long ready(List<QueuePartitionState> partitions) {
    long ready = 0;
    for (QueuePartitionState state : partitions) {
      ready += state.readyBehind() + Math.max(0, state.log().end() - state.next());
    }
    return ready;
  }

  private boolean isTaker(QueueStep step, LeaseCall call) {
    return call.recordsMax() > 0 && mayLease(step, call);
  }

  private boolean isAvailable(
      QueueStep step, LeaseCall call, List<QueuePartitionState> withRecords) {
    if (call.isSelective()) {
      return mayLease(step, call)
          && machine.partitions().stream().anyMatch(state -> call.hasMatch(step, state));
    }
    return !withRecords.isEmpty()
        && mayLease(step, call)
        && (call.readsAll() || withRecords.stream().anyMatch(call::reads));
  }

  private boolean mayLease(QueueStep step, LeaseCall call) {
    return !isAbandoned(call)
        && !machine.isolated().withholds(step, call)
        && !permits.holdsBack(call)
        && (machine.holders().mayLease(step.rules(), call.holder())
            || isClassicGet(step.rules(), call));
  }

  /** RabbitMQ's classic queues serve basic.get beside an exclusive or single active consumer. */
  private static boolean isClassicGet(RecordRules rules, LeaseCall call) {
    return !call.holder().isEmpty()
        && !call.isSubscription()
        && QueueAttributes.isDeclared(rules.queue())
        && !rules.isQuorum();
  }

  /** True if the call's holder has timed out. */
  private boolean isAbandoned(LeaseCall call) {
    return !call.holder().isEmpty() && !machine.holders().contains(call.holder());
  }
}
