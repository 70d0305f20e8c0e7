package dev.funes.broker.queue;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.Retry;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Holding;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.LeaseRecordsResponse;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers last attempts alone to a holder with several leaders, each of which knows only its own
 * leases (ADR 139). Only the session's executor uses it.
 *
 * <p>Normally, every call says that the holder may have other records, so a leader only reports
 * such a record. That leader becomes the <b>focus</b>: no other is asked for records, and the focus
 * only once the holder has settled everything. The focus ends with its first ordinary response.
 */
final class SessionIsolation {
  private static final long POLL_MILLIS_MAX = 250;

  /** A poll follows after this fraction of the time that the holder has already waited. */
  private static final int POLL_DIVISOR = 4;

  private static final LeaseRecordsResponse NOTHING = LeaseRecordsResponse.getDefaultInstance();
  private static final LeaseRecordsResponse ASK_AGAIN =
      LeaseRecordsResponse.newBuilder().setAvailable(true).build();

  private final Collection<LeaderLink> links;
  private final Retry retry;
  private final Executor executor;
  private @Nullable LeaderLink focus;
  private long sinceNanos;

  /** The calls for other leaders since the last one for the focus. */
  private int skipped;

  private boolean isAskingFocus;

  /**
   * @param links a view of the session's current links
   */
  SessionIsolation(Collection<LeaderLink> links, Retry retry, Executor executor) {
    this.links = links;
    this.retry = retry;
    this.executor = executor;
  }

  /** See {@link LeaderLink#lease}. */
  CompletableFuture<LeaseRecordsResponse> lease(
      LeaderLink link, LeaseRecordsRequest.Builder request) {
    if (links.size() == 1) {
      return link.lease(request);
    }
    if (!hasFocus()) {
      return leaseBesideOthers(link, request);
    }
    if (link.equals(focus)) {
      return leaseFromFocus(link, request);
    }
    if (isAskingFocus || ++skipped <= 2 * links.size()) {
      return completedFuture(NOTHING);
    }
    // The caller may have stopped reading the partitions of the focus.
    return holding()
        .thenApplyAsync(
            held -> {
              if (held != Holding.HOLDING_RECORDS && skipped > 0) {
                focus = null;
              }
              return NOTHING;
            },
            executor);
  }

  /** See {@link LeaderLink#watch}. No leader announces a settlement, so a focus polls. */
  CompletableFuture<LeaseRecordsResponse> watch(
      LeaderLink link, LeaseRecordsRequest.Builder request) {
    if (!hasFocus()) {
      return link.watch(request);
    }
    long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
    return retry
        .pause(Math.clamp(waitedMillis / POLL_DIVISOR, 1, POLL_MILLIS_MAX))
        .thenApply(_ -> ASK_AGAIN);
  }

  /** Repeats a request that has skipped leaders for a focus which then had no record. */
  CompletableFuture<List<Delivery>> receive(Supplier<CompletableFuture<List<Delivery>>> request) {
    return completedFuture(null)
        .thenComposeAsync(
            _ -> {
              if (!hasFocus()) {
                return request.get();
              }
              return request
                  .get()
                  .thenComposeAsync(
                      got -> got.isEmpty() && !hasFocus() ? request.get() : completedFuture(got),
                      executor);
            },
            executor);
  }

  private boolean hasFocus() {
    return focus != null && !focus.isRetired();
  }

  private CompletableFuture<LeaseRecordsResponse> leaseBesideOthers(
      LeaderLink link, LeaseRecordsRequest.Builder request) {
    Holding own = request.getHolding();
    return link.lease(request.setHolding(Holding.HOLDING_RECORDS))
        .thenCompose(response -> {
          if (!response.getDeclinedLastAttempt() || hasFocus()) {
            return completedFuture(response);
          }
          focus = link;
          skipped = 0;
          sinceNanos = System.nanoTime();
          return response.getDeliveriesCount() > 0
              ? completedFuture(response)
              : leaseFromFocus(link, request.setHolding(own));
        });
  }

  private CompletableFuture<LeaseRecordsResponse> leaseFromFocus(
      LeaderLink link, LeaseRecordsRequest.Builder request) {
    skipped = 0;
    if (request.getHolding() == Holding.HOLDING_RECORDS) {
      return completedFuture(NOTHING);
    }
    isAskingFocus = true;
    return holding()
        .thenComposeAsync(
            held -> {
              if (held == Holding.HOLDING_RECORDS || !link.equals(focus)) {
                return completedFuture(NOTHING);
              }
              return link.lease(request.setHolding(held)).thenApply(this::leasedFromFocus);
            },
            executor)
        .whenCompleteAsync((_, _) -> isAskingFocus = false, executor);
  }

  private LeaseRecordsResponse leasedFromFocus(LeaseRecordsResponse response) {
    sinceNanos = System.nanoTime();
    if (!response.getDeclinedLastAttempt()
        && response.getDeclinedBytes() == 0
        && response.getDeliveriesList().stream().noneMatch(Delivery::getAlone)) {
      focus = null;
    }
    return response;
  }

  /** Asks every leader, after the calls in flight. One that fails must not stop the others. */
  private CompletableFuture<Holding> holding() {
    List<LeaderLink> asked = List.copyOf(links);
    return Futures.allEnded(asked.stream().map(LeaderLink::lastLease).toList())
        .thenComposeAsync(
            _ -> Futures.results(asked.stream().map(SessionIsolation::probe).toList()), executor)
        .thenApply(answers -> {
          if (answers.contains(Holding.HOLDING_RECORDS)) {
            return Holding.HOLDING_RECORDS;
          }
          return answers.contains(Holding.HOLDING_STALLED)
              ? Holding.HOLDING_STALLED
              : Holding.HOLDING_NOTHING;
        });
  }

  private static CompletableFuture<Holding> probe(LeaderLink link) {
    return link.watch(LeaseRecordsRequest.newBuilder().setProbe(true))
        .thenApply(LeaseRecordsResponse::getHolding)
        .exceptionally(_ -> Holding.HOLDING_STALLED);
  }
}
