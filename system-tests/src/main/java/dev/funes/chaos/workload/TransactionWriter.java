package dev.funes.chaos.workload;

import dev.funes.chaos.history.KeyedOp.Phase;
import dev.funes.chaos.history.KeyedOp.Step;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.TransactionAbortedException;
import dev.funes.client.TransactionInfo;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Runs transactions over several partitions, and commits, aborts, fences or abandons them. Once it
 * is stopped, it commits one more to prove that its id still works, and abandons another.
 */
final class TransactionWriter extends KeyedClient {
  private static final int TRANSACTIONS_PER_SECOND = 5;
  private static final int RECORDS_MAX = 12;

  private enum Way {
    COMMIT,
    ABORT,
    FENCE,
    ABANDON
  }

  /** A producer whose transaction was abandoned. Closing it could abort the transaction. */
  private record Zombie(TransactionalWriter producer, String transactionalId, long transaction) {}

  private final ClientKind kind;
  private final Admin admin;
  private final List<Integer> parts;
  private final ClientPace pace;
  private final Deque<Way> first = new ArrayDeque<>(List.of(Way.COMMIT, Way.ABORT, Way.FENCE));
  private final List<Zombie> zombies = new CopyOnWriteArrayList<>();
  private @Nullable TransactionalWriter producer;
  private int idNumber;
  private boolean committedAfterStop;
  private boolean done;
  private volatile boolean hasStarted;

  TransactionWriter(KeyedRun run, ClientKind kind, Admin admin, double rateShare) {
    super(run, name(kind));
    this.kind = kind;
    this.pace = run.shared.pace(TRANSACTIONS_PER_SECOND * rateShare);
    this.admin = admin;
    this.parts =
        IntStream.range(0, run.plan.parts().size())
            .filter(part ->
                List.of(KeyedTopics.INPUT, KeyedTopics.COMPACTED_IN_TRANSACTIONS)
                    .contains(run.name(part).topic()))
            .boxed()
            .toList();
  }

  static String name(ClientKind kind) {
    return "transaction-writer-" + kind.label();
  }

  /** True once it has committed, aborted and fenced a transaction. */
  boolean hasStarted() {
    return hasStarted;
  }

  /** Call this after the end of the run has been recorded. */
  void closeAbandoned() {
    zombies.forEach(zombie -> zombie.producer().close());
    zombies.clear();
  }

  @Override
  boolean isDone() {
    return done;
  }

  @Override
  void session() {
    try {
      while (!done) {
        pace.await(1, this::isStopped);
        boolean wasStopped = isStopped();
        Way way = next(wasStopped);
        transact(way);
        first.poll();
        hasStarted = first.isEmpty();
        committedAfterStop |= wasStopped && way == Way.COMMIT;
        done = wasStopped && way == Way.ABANDON;
        if (!wasStopped && !zombies.isEmpty() && random.nextInt(TRANSACTIONS_PER_SECOND) == 0) {
          reviveIfAborted(zombies.getFirst());
        }
      }
    } finally {
      if (producer != null) {
        producer.close();
        producer = null;
      }
    }
  }

  private Way next(boolean wasStopped) {
    if (!first.isEmpty()) {
      return first.getFirst();
    }
    if (wasStopped) {
      return committedAfterStop ? Way.ABANDON : Way.COMMIT;
    }
    int dice = random.nextInt(200);
    if (dice == 0 && zombies.isEmpty()) {
      return Way.ABANDON;
    }
    return dice < 8 ? Way.FENCE : dice < 50 ? Way.ABORT : Way.COMMIT;
  }

  private void transact(Way way) {
    TransactionalWriter current =
        producer == null ? kind.transactor(run, transactionalId()) : producer;
    producer = current;
    long transaction = run.nextId();
    current.begin();
    send(current, transaction, 1 + random.nextInt(RECORDS_MAX));
    // Some commits and aborts race with their records.
    if (way == Way.FENCE || way == Way.ABANDON || random.nextBoolean()) {
      current.flush();
    }
    switch (way) {
      case COMMIT -> commit(current, transaction);
      case ABORT -> {
        step(transaction, Phase.ABORTED);
        current.abort();
      }
      case FENCE -> {
        producer = kind.transactor(run, transactionalId());
        step(transaction, Phase.FENCED);
        commitTooLate(current, transaction);
      }
      case ABANDON -> {
        step(transaction, Phase.ABANDONED);
        zombies.add(new Zombie(current, transactionalId(), transaction));
        producer = null;
        idNumber++;
      }
    }
  }

  private void reviveIfAborted(Zombie zombie) {
    TransactionInfo info = admin.transactions().describe(zombie.transactionalId()).info();
    if (info.openFor().isEmpty()) {
      zombies.remove(zombie);
      step(zombie.transaction(), Phase.ABORTED);
      commitTooLate(zombie.producer(), zombie.transaction());
    }
  }

  /** Tries to continue and commit a transaction that the cluster has aborted. */
  private void commitTooLate(TransactionalWriter late, long transaction) {
    try (late) {
      send(late, transaction, random.nextInt(2));
      commit(late, transaction);
    } catch (FunesException | KafkaException _) {
      // This is the expected result. The checks look for a commit or a record that got through.
    }
  }

  private void send(TransactionalWriter through, long transaction, int count) {
    for (int i = 0; i < count; i++) {
      var _ =
          run.send(name(), through, transaction, parts.get(random.nextInt(parts.size())), random);
    }
  }

  private void commit(TransactionalWriter through, long transaction) {
    step(transaction, Phase.COMMITTING);
    try {
      through.commit();
    } catch (TransactionAbortedException e) {
      step(transaction, Phase.ABORTED);
      throw e;
    }
    step(transaction, Phase.COMMITTED);
  }

  private void step(long transaction, Phase phase) {
    run.log.add(new Step(run.now(), name(), transaction, phase));
  }

  private String transactionalId() {
    return "chaos-" + name() + "-" + idNumber;
  }
}
