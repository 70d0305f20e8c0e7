package dev.funes.broker.move;

import dev.funes.broker.move.PartitionMover.Totals;
import dev.funes.replication.node.Replica;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.ToDoubleFunction;

/** The meters of partition moves. */
public final class MoveMeters {
  private MoveMeters() {}

  public static void register(MeterRegistry registry, Replica replica, PartitionMover mover) {
    Gauge.builder("partition.moves.unfinished", () -> replica.placement().moves().all().size())
        .description("Partition moves of the cluster that have not finished")
        .register(registry);
    Gauge.builder(
            "partition.move.last.pause.seconds", () -> mover.totals().lastPause().toNanos() / 1e9)
        .description("How long writes paused in the last move that this node switched")
        .register(registry);
    counter(
        registry,
        mover,
        "partition.moves.switched",
        "Moves that this node switched to their target",
        Totals::switched);
    counter(
        registry,
        mover,
        "partition.move.failed.attempts",
        "Attempts that ended without a switch",
        Totals::failedAttempts);
    counter(
        registry,
        mover,
        "partition.move.copied.bytes",
        "Bytes that this node copied to the targets of moves",
        Totals::copiedBytes);
  }

  private static void counter(
      MeterRegistry registry,
      PartitionMover mover,
      String name,
      String description,
      ToDoubleFunction<Totals> value) {
    FunctionCounter.builder(name, mover, each -> value.applyAsDouble(each.totals()))
        .description(description)
        .register(registry);
  }
}
