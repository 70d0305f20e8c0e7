package dev.funes.broker.queue;

import dev.funes.broker.QueuePeerApi;
import dev.funes.broker.Retry;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.RenewHoldersRequest;
import dev.funes.proto.v1.RenewHoldersResponse;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's holders alive on the leader of one Raft group. It renews the leader's roster
 * with one call, and sends only the holders that the roster lacks (ADR 121). Thread-safe.
 */
final class RosterRenewer {
  private static final int CALL_HOLDERS_MAX = 500;

  /** With more removals waiting, the roster is abandoned, and times out. */
  private static final int REMOVALS_MAX = 20_000;

  private static final long FAILED_RECOVERY_MILLIS = 200;

  private record Member(LeaderLink link, HolderRenewal keep) {}

  private final int raftGroup;
  private final QueuePeerApi leaders;
  private final Retry retry;
  private final RecoveryWindow recoveries;

  // Guarded by this. Members are identified by their numbers.
  private final Map<Long, Member> members = new HashMap<>();
  private final Set<Long> unlisted = new LinkedHashSet<>();
  private final Set<Long> removed = new LinkedHashSet<>();
  private long lastNumber;
  private long roster;
  private long version;

  RosterRenewer(int raftGroup, QueuePeerApi leaders, Retry retry) {
    this.raftGroup = raftGroup;
    this.leaders = leaders;
    this.retry = retry;
    this.recoveries = new RecoveryWindow(() -> retry.pause(FAILED_RECOVERY_MILLIS));
  }

  RecoveryWindow recoveries() {
    return recoveries;
  }

  synchronized long newNumber() {
    return ++lastNumber;
  }

  /** Adds a holder, or replaces its KEEP. */
  synchronized void put(LeaderLink link, HolderRenewal keep) {
    members.put(keep.getMember(), new Member(link, keep));
    unlisted.add(keep.getMember());
  }

  synchronized void remove(long number) {
    if (members.remove(number) != null) {
      unlisted.remove(number);
      removed.add(number);
      version++;
      if (removed.size() > REMOVALS_MAX) {
        adopt(0);
      }
    }
  }

  void renew() {
    RenewHoldersRequest request;
    synchronized (this) {
      if (members.isEmpty()) {
        adopt(0);
        return;
      }
      request = request().addAllRemovedMembers(removed).build();
    }
    var _ =
        call(request)
            .thenAccept(response -> renewed(request, response))
            .whenComplete((_, _) -> registrations().forEach(this::register));
  }

  private synchronized void renewed(RenewHoldersRequest request, RenewHoldersResponse response) {
    if (request.getRoster() != roster) {
      return; // Another response has replaced that roster.
    }
    if (response.getRoster() != roster) {
      adopt(response.getRoster());
    }
    request.getRemovedMembersList().forEach(removed::remove);
    response.getLapsedMembersList().stream().filter(members::containsKey).forEach(unlisted::add);
  }

  private void adopt(long emptyRoster) {
    roster = emptyRoster;
    removed.clear();
    unlisted.addAll(members.keySet());
  }

  private synchronized List<RenewHoldersRequest> registrations() {
    return unlisted.stream()
        .map(number -> Objects.requireNonNull(members.get(number)).keep())
        .gather(Gatherers.windowFixed(CALL_HOLDERS_MAX))
        .map(holders -> request().addAllHolders(holders).build())
        .toList();
  }

  private void register(RenewHoldersRequest request) {
    var _ =
        call(request)
            .thenAccept(response -> {
              for (int i = 0; i < request.getHoldersCount(); i++) {
                LeaderLink link = registered(request.getHolders(i), response.getRoster());
                if (link != null) {
                  link.renewed(request.getHolders(i), response.getResults(i));
                }
              }
            });
  }

  /** Returns the holder's link, or null if it was removed meanwhile. */
  private synchronized @Nullable LeaderLink registered(HolderRenewal keep, long listedIn) {
    Member member = members.get(keep.getMember());
    if (member == null) {
      return null;
    }
    if (listedIn != 0 && listedIn == roster && member.keep.equals(keep)) {
      unlisted.remove(keep.getMember());
    }
    return member.link;
  }

  private RenewHoldersRequest.Builder request() {
    return RenewHoldersRequest.newBuilder()
        .setRaftGroup(raftGroup)
        .setRoster(roster)
        .setRosterVersion(version);
  }

  private CompletableFuture<RenewHoldersResponse> call(RenewHoldersRequest request) {
    return retry.idempotent(() -> leaders.renew(request));
  }
}
