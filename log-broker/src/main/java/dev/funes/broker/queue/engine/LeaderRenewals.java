package dev.funes.broker.queue.engine;

import dev.funes.broker.queue.engine.call.RenewCall;
import dev.funes.broker.queue.engine.machine.HolderRoster;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.QueueParts;
import dev.funes.proto.v1.RenewHoldersRequest;
import dev.funes.proto.v1.RenewHoldersResponse;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Serves the renewals of holders during one leadership. Thread-safe. */
final class LeaderRenewals {
  /** Passes a call to its queue. */
  interface Queues {
    CompletableFuture<List<RenewHoldersResponse.Result>> submit(QueueParts target, RenewCall call);
  }

  private final LongSupplier elapsedMillis;
  private final Map<Long, HolderRoster> rosters = new ConcurrentHashMap<>();

  LeaderRenewals(LongSupplier elapsedMillis) {
    this.elapsedMillis = elapsedMillis;
  }

  /** The caller must confirm its leadership before it sends the response. */
  CompletableFuture<RenewHoldersResponse> renew(RenewHoldersRequest request, Queues queues) {
    HolderRoster roster = rosters.get(request.getRoster());
    if (request.getHoldersCount() > 0) {
      return renewEach(request, roster == null ? Map.of() : roster.add(request), queues);
    }
    if (roster == null) {
      roster = new HolderRoster(elapsedMillis.getAsLong());
      rosters.put(roster.id(), roster);
    }
    return CompletableFuture.completedFuture(roster.renew(request, elapsedMillis.getAsLong()));
  }

  /** Lets the holders of silent nodes time out. */
  void expire() {
    rosters.values().removeIf(roster -> roster.expire(elapsedMillis.getAsLong()));
  }

  private static CompletableFuture<RenewHoldersResponse> renewEach(
      RenewHoldersRequest request, Map<Long, HolderRoster.Member> members, Queues queues) {
    Map<QueueParts, CompletableFuture<Iterator<RenewHoldersResponse.Result>>> results =
        new HashMap<>();
    request.getHoldersList().stream()
        .collect(Collectors.groupingBy(HolderRenewal::getParts))
        .forEach((target, renewals) ->
            results.put(
                target,
                queues.submit(target, new RenewCall(renewals, members)).thenApply(List::iterator)));
    return CompletableFuture.allOf(results.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> {
          var response = RenewHoldersResponse.newBuilder();
          for (HolderRenewal each : request.getHoldersList()) {
            response.addResults(Objects.requireNonNull(results.get(each.getParts())).join().next());
          }
          return response.setRoster(members.isEmpty() ? 0 : request.getRoster()).build();
        });
  }
}
