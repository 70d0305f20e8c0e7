package dev.funes.chaos.workload;

import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.KeyedOp;
import dev.funes.chaos.history.KeyedOp.Ending;
import dev.funes.chaos.history.KeyedOp.Part;
import dev.funes.chaos.history.KeyedOp.PartEnd;
import dev.funes.chaos.history.KeyedOp.Plan;
import dev.funes.chaos.history.KeyedOp.Read;
import dev.funes.chaos.history.KeyedOp.Scope;
import dev.funes.chaos.history.KeyedOp.Stored;
import dev.funes.chaos.history.WorkLog;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.Isolation;
import dev.funes.client.NodeAddress;
import dev.funes.client.TopicPartition;
import dev.funes.record.InvalidBatchException;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/**
 * The compaction and transaction workloads, which run beside a {@link Workload}. Call {@link
 * #stopWriting}, {@link #settle} and {@link #readAll} in this order, on one thread.
 */
public final class KeyedWorkload implements AutoCloseable {
  private static final int COPIERS_PER_GROUP = 2;
  private static final long POLL_MILLIS = 500;

  private final KeyedRun run;
  private final WorkLog problems;
  private final Admin admin;
  private final Channels channels;
  private final ReplicaScanner scanner;
  private final KeyedEnding ending;
  private final List<TransactionWriter> transactionWriters = new ArrayList<>();
  private final List<KeyedReader> readers = new ArrayList<>();
  private final List<Client> writers = new ArrayList<>();
  private final List<Client> copiers = new ArrayList<>();
  private List<PartEnd> ends = List.of();

  private KeyedWorkload(KeyedRun run) {
    this.run = run;
    this.problems = run.shared.log("keyed");
    this.admin = run.admin(Isolation.READ_COMMITTED);
    this.channels = new Channels(run.shared.access.nodeChannel());
    this.scanner = new ReplicaScanner(run, channels);
    this.ending = new KeyedEnding(run, scanner, admin);
  }

  /** Creates the topics and starts the clients, with Kafka's if the other workload has those. */
  public static KeyedWorkload start(Workload beside, KeyedLoad load) {
    Shared shared = beside.shared();
    List<ClientKind> kinds =
        shared.settings.kafka().isEnabled()
            ? List.of(ClientKind.values())
            : List.of(ClientKind.NATIVE);
    Plan plan =
        new Plan(
            shared.clock.nanos(),
            KeyedTopics.parts(load, kinds),
            KeyedTopics.TOMBSTONE_RETENTION_MILLIS,
            load.transactions() ? kinds.stream().map(TransactionWriter::name).toList() : List.of(),
            Stream.concat(kinds.stream().map(KeyedReader::name), Stream.of(ReplicaScanner.NAME))
                .toList());
    try (Admin admin = beside.adminForTopics()) {
      KeyedTopics.create(admin, plan.parts());
    }
    KeyedWorkload workload =
        new KeyedWorkload(new KeyedRun(shared, plan, EventLog.open(shared.dir, KeyedOp.class)));
    workload.run.log.add(plan);
    kinds.forEach(kind -> workload.addClients(load, kind));
    workload.clients().forEach(Client::start);
    return workload;
  }

  private void addClients(KeyedLoad load, ClientKind kind) {
    readers.add(new KeyedReader(run, kind));
    if (load.compaction()) {
      writers.add(new KeyedWriter(run, kind));
    }
    if (load.transactions()) {
      transactionWriters.add(new TransactionWriter(run, kind, admin));
      writers.add(transactionWriters.getLast());
      for (int i = 0; i < COPIERS_PER_GROUP; i++) {
        copiers.add(kind == ClientKind.KAFKA ? new KafkaCopier(run, i) : new NativeCopier(run, i));
      }
    }
  }

  private List<Client> clients() {
    return Stream.of(writers, copiers, readers, List.of(scanner))
        .<Client>flatMap(List::stream)
        .toList();
  }

  /** Waits until each transaction writer has committed, aborted and fenced a transaction. */
  public void awaitStarted() {
    if (!await(() -> transactionWriters.stream().allMatch(TransactionWriter::hasStarted))) {
      problems.red("a transaction writer could not complete its first transactions");
    }
  }

  /** Asks the writers to finish, and does not wait. */
  public void stopWriting() {
    writers.forEach(Client::stop);
  }

  /**
   * Stops all clients, waits for transactions and compaction to finish, and records the state. The
   * checks report what has not finished in time.
   */
  public void settle() {
    stop(writers);
    var _ = await(ending::isInputCopied);
    stop(copiers);
    var _ = await(ending::haveTransactionsEnded) && await(ending::isCompacted);
    stop(List.of(scanner));
    stop(readers);
    var _ =
        await(
            () -> {
              Ending state = ending.state();
              run.log.add(state);
              ends = state.ends();
              return true;
            });
    transactionWriters.forEach(TransactionWriter::closeAbandoned);
  }

  /** Reads every partition from each of its replicas, and with each client. */
  public void readAll(Duration patience) {
    try {
      for (int part = 0; part < run.plan.parts().size(); part++) {
        for (NodeAddress node : ending.replicas(part)) {
          Read read = scanner.read(node, Scope.FINAL, part, 0, patience);
          if (read != null) {
            run.log.add(read);
          }
        }
      }
      readers.forEach(reader -> reader.readAll(ends, run.now() + healNanos()));
    } catch (FunesException | KafkaException | StatusRuntimeException | InvalidBatchException e) {
      problems.red("the final read of the keyed topics failed: " + e);
    }
  }

  /** Records what {@code funes verify} found, if the partition belongs to these workloads. */
  public void verified(int node, TopicPartition partition, long endOffset, String sha256) {
    int part = run.plan.parts().stream().map(Part::name).toList().indexOf(partition);
    if (part >= 0) {
      run.log.add(new Stored(run.now(), node, part, endOffset, sha256));
    }
  }

  private void stop(List<? extends Client> clients) {
    clients.forEach(Client::stop);
    if (!await(() -> clients.stream().noneMatch(Client::isAlive))) {
      clients.stream()
          .filter(Client::isAlive)
          .forEach(
              client -> problems.red("workload client %s did not finish".formatted(client.name())));
    }
  }

  /** Returns false if the condition does not hold within the time that a cluster has to heal. */
  private boolean await(BooleanSupplier condition) {
    long deadline = run.now() + healNanos();
    while (run.now() < deadline) {
      try {
        if (condition.getAsBoolean()) {
          return true;
        }
      } catch (FunesException | StatusRuntimeException e) {
        scanner.failed(e);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
    }
    return false;
  }

  private long healNanos() {
    return TimeUnit.SECONDS.toNanos(run.shared.info.limits().healSeconds());
  }

  @Override
  public void close() {
    clients().forEach(Client::stop);
    ending.close();
    admin.close();
    channels.close();
    problems.close();
    run.log.close();
  }
}
