package dev.funes.broker.activity;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.PartitionLoads;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link PartitionLoads} with the rounds of a {@link ClusterActivity}. Thread-safe. */
public final class SampledLoads implements PartitionLoads {
  private final Executor executor;
  // Only the sampling thread uses it.
  private final PartitionTraffic traffic = new PartitionTraffic();
  // Present while callers wait for the next round.
  private final AtomicReference<@Nullable CompletableFuture<Map<PartitionId, Load>>> wanted =
      new AtomicReference<>();
  private volatile @Nullable PartitionTable latest;

  public SampledLoads(Executor executor) {
    this.executor = executor;
  }

  @Override
  public CompletableFuture<Map<PartitionId, Load>> measure() {
    CompletableFuture<Map<PartitionId, Load>> own = new CompletableFuture<>();
    CompletableFuture<Map<PartitionId, Load>> shared = wanted.compareAndExchange(null, own);
    return (shared == null ? own : shared).thenApplyAsync(loads -> loads, executor);
  }

  @Override
  public long sizeBytes(PartitionId partition) {
    PartitionTable table = latest;
    PartitionTable.Row row = table == null ? null : table.row(partition);
    return row == null ? -1 : row.bytes();
  }

  /** Takes a round on the sampling thread, and responds to the callers that came before it. */
  ActivityRound record(Supplier<ActivityRound> sampler, Supplier<ClusterView> view) {
    CompletableFuture<Map<PartitionId, Load>> waiting = wanted.getAndSet(null);
    try {
      ActivityRound round = sampler.get();
      latest = round.partitions();
      traffic.add(round);
      if (waiting != null) {
        respond(waiting, round, view.get());
      }
      return round;
    } finally {
      if (waiting != null && !waiting.isDone()) {
        waiting.completeExceptionally(
            new BrokerException(BrokerErrors.unavailable("the partitions could not be measured")));
      }
    }
  }

  private void respond(
      CompletableFuture<Map<PartitionId, Load>> waiting, ActivityRound round, ClusterView view) {
    try {
      waiting.complete(traffic.loads(round, view));
    } catch (BrokerException e) {
      waiting.completeExceptionally(e);
    }
  }
}
