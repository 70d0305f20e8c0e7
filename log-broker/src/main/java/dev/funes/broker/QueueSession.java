package dev.funes.broker;

import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Queue;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One holder of leases on a queue. The session keeps the holder alive on the leaders, also when
 * leadership moves, and leases records while it has credit. Thread-safe.
 */
public interface QueueSession {
  Queue queue();

  /** Allows this many more deliveries to the sink. */
  void grant(int records);

  /**
   * Takes back unused credit. The result is the number taken back, and completes after the sink has
   * received what was being leased.
   */
  CompletableFuture<Integer> withdraw();

  /** Tells the session that the sink is ready again. */
  void onReady();

  /** Leases available records for this holder, without credit and without waiting for more. */
  CompletableFuture<List<Delivery>> receive(int recordsMax);

  /** Stops counting as a consumer and keeps the leases. The sink gets nothing after the result. */
  CompletableFuture<Void> unsubscribe();

  /** Ends the session and releases the holder's leases. The result never fails. */
  CompletableFuture<Void> leave();

  /** Ends the session. The holder keeps its leases for 10 s, so that it can resume on any node. */
  void detach();
}
