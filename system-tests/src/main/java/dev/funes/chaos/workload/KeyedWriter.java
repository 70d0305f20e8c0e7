package dev.funes.chaos.workload;

import dev.funes.chaos.history.KeyedOp;
import dev.funes.chaos.history.KeyedOp.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Writes keyed records and tombstones to every compacted partition, without transactions. */
final class KeyedWriter extends KeyedClient {
  private static final int RECORDS_PER_SECOND = 50;
  private static final int BURST_MAX = 20;

  private final ClientKind kind;
  private final ClientPace pace;

  KeyedWriter(KeyedRun run, ClientKind kind, double rateShare) {
    super(run, "keyed-writer-" + kind.label());
    this.kind = kind;
    this.pace = run.shared.pace(RECORDS_PER_SECOND * rateShare);
  }

  @Override
  void session() {
    List<Integer> parts = run.plan.numbers(Kind.COMPACTED);
    try (KeyedSender sender = kind.producer(run, name())) {
      while (!isStopped()) {
        int count = 1 + random.nextInt(pace.burstMax(BURST_MAX));
        pace.await(count, this::isStopped);
        int part = parts.get(random.nextInt(parts.size()));
        List<CompletableFuture<?>> sends = new ArrayList<>();
        for (int i = 0; i < count; i++) {
          sends.add(run.send(name(), sender, KeyedOp.NO_TRANSACTION, part, random));
        }
        sender.flush();
        try {
          sends.forEach(CompletableFuture::join);
        } catch (CompletionException e) {
          throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
      }
    }
  }
}
