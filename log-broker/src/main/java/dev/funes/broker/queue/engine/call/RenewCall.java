package dev.funes.broker.queue.engine.call;

import dev.funes.broker.queue.engine.machine.HolderRoster;
import dev.funes.broker.queue.engine.machine.LeaseHolders;
import dev.funes.broker.queue.engine.machine.QueueCall;
import dev.funes.broker.queue.engine.machine.QueueStateMachine;
import dev.funes.broker.queue.engine.partition.RequeueCause;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.RenewHoldersResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Renews, attaches and removes the holders of one queue. */
public final class RenewCall extends QueueCall<List<RenewHoldersResponse.Result>> {
  private final List<HolderRenewal> renewals;
  private final Map<Long, HolderRoster.Member> members;
  private final List<RenewHoldersResponse.Result> results = new ArrayList<>();

  /** The last renewal that has a result, while its leases are still being released. */
  private @Nullable HolderRenewal releasing;

  public RenewCall(List<HolderRenewal> renewals) {
    this(renewals, Map.of());
  }

  /**
   * @param members by number, for the holders that a roster renews from now on
   */
  public RenewCall(List<HolderRenewal> renewals, Map<Long, HolderRoster.Member> members) {
    super(Phase.ORDERED);
    this.renewals = renewals;
    this.members = members;
  }

  public List<RenewHoldersResponse.Result> resultsIfDeleted() {
    return Collections.nCopies(renewals.size(), RenewHoldersResponse.Result.UNKNOWN_QUEUE);
  }

  @Override
  public boolean run(QueueStateMachine machine, QueueStep step) {
    while (releasing != null || results.size() < renewals.size()) {
      if (releasing == null) {
        results.add(renew(machine, step, renewals.get(results.size())));
      } else if (release(machine, step, releasing)) {
        releasing = null;
      } else {
        return false;
      }
    }
    machine.respond(this, results);
    return true;
  }

  /** The engine confirms its leadership once for all queues of a request. */
  @Override
  public boolean needsLeadership() {
    return false;
  }

  private RenewHoldersResponse.Result renew(
      QueueStateMachine machine, QueueStep step, HolderRenewal renewal) {
    LeaseHolders holders = machine.holders();
    if (renewal.getKind() == HolderRenewal.Kind.LEAVE) {
      if (!holders.leave(step, renewal)) {
        return RenewHoldersResponse.Result.FENCED;
      }
      releasing = renewal.getKeepsLeases() ? null : renewal;
      return RenewHoldersResponse.Result.RENEWED;
    }
    if (!holders.isCurrent(renewal.getHolder(), renewal.getEpoch())) {
      return RenewHoldersResponse.Result.FENCED;
    }
    // A duplicate must not release what was leased after the original.
    if (renewal.getKind() == HolderRenewal.Kind.ATTACH
        && holders.attach(step, renewal)
        && !renewal.getKeepsLeases()) {
      releasing = renewal;
    }
    if (renewal.getKind() == HolderRenewal.Kind.ATTACH
        && renewal.getSubscribed()
        && !holders.isSubscribed(renewal.getHolder())) {
      machine.credits().subscribed(step, renewal.getHolder());
    }
    if (!holders.keep(step, renewal)) {
      return RenewHoldersResponse.Result.IN_USE;
    }
    HolderRoster.Member member = members.get(renewal.getMember());
    if (member != null) {
      holders.enroll(step, renewal.getHolder(), member);
    }
    return RenewHoldersResponse.Result.RENEWED;
  }

  private static boolean release(QueueStateMachine machine, QueueStep step, HolderRenewal renewal) {
    String holder = renewal.getHolder();
    return machine.partitions().stream()
        .allMatch(state ->
            renewal.getKind() == HolderRenewal.Kind.LEAVE
                ? state
                    .endings()
                    .release(step, holder, 0, RequeueCause.FAILED, UnsettledRange::released)
                : state
                    .endings()
                    .release(
                        step,
                        holder,
                        renewal.getReceivedOrDefault(state.partition(), 0),
                        RequeueCause.UNDELIVERED,
                        UnsettledRange::returned));
  }
}
