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
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/** The compaction and transaction workloads. */
public final class KeyedWorkload implements ExtraWorkload {
  private static final int COPIERS_PER_GROUP = 2;

  private final KeyedRun run;
  private final HealingWaits waits;
  private final Admin admin;
  private final RawChannels channels;
  private final ReplicaScanner scanner;
  private final KeyedEnding ending;
  private final List<TransactionWriter> transactionWriters = new ArrayList<>();
  private final List<KeyedReader> readers = new ArrayList<>();
  private final List<WorkloadClient> writers = new ArrayList<>();
  private final List<WorkloadClient> copiers = new ArrayList<>();
  private List<PartEnd> ends = List.of();

  private KeyedWorkload(KeyedRun run) {
    this.run = run;
    this.waits = new HealingWaits(run.shared, "keyed");
    this.admin = run.admin(Isolation.READ_COMMITTED);
    this.channels = new RawChannels(run.shared.access.nodeChannel());
    this.scanner = new ReplicaScanner(run, channels);
    this.ending = new KeyedEnding(run, scanner, admin);
  }

  /** Creates the topics and starts the clients, with Kafka's if the other workload has those. */
  public static KeyedWorkload start(Workload beside, KeyedLoad load) {
    WorkloadContext shared = beside.shared();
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
    workload.clients().forEach(WorkloadClient::start);
    return workload;
  }

  private void addClients(KeyedLoad load, ClientKind kind) {
    readers.add(new KeyedReader(run, kind));
    if (load.compaction()) {
      writers.add(new KeyedWriter(run, kind, load.rateShare()));
    }
    if (load.transactions()) {
      transactionWriters.add(new TransactionWriter(run, kind, admin, load.rateShare()));
      writers.add(transactionWriters.getLast());
      for (int i = 0; i < COPIERS_PER_GROUP; i++) {
        copiers.add(kind == ClientKind.KAFKA ? new KafkaCopier(run, i) : new NativeCopier(run, i));
      }
    }
  }

  private List<WorkloadClient> clients() {
    return Stream.of(writers, copiers, readers, List.of(scanner))
        .<WorkloadClient>flatMap(List::stream)
        .toList();
  }

  @Override
  public List<String> topics() {
    return run.plan.parts().stream().map(Part::topic).distinct().toList();
  }

  /** Waits until each transaction writer has committed, aborted and fenced a transaction. */
  @Override
  public void awaitStarted() {
    if (!await(() -> transactionWriters.stream().allMatch(TransactionWriter::hasStarted))) {
      waits.fail("a transaction writer could not complete its first transactions");
    }
  }

  @Override
  public void stopWriting() {
    writers.forEach(WorkloadClient::stop);
  }

  /**
   * Stops all clients, waits for transactions and compaction to finish, and records the state. The
   * checks report what has not finished in time.
   */
  @Override
  public void settle() {
    waits.stop(writers);
    var _ = await(ending::isInputCopied);
    waits.stop(copiers);
    var _ = await(ending::haveTransactionsEnded) && await(ending::isCompacted);
    waits.stop(List.of(scanner));
    waits.stop(readers);
    var _ =
        await(() -> {
          Ending state = ending.state();
          run.log.add(state);
          ends = state.ends();
          return true;
        });
    transactionWriters.forEach(TransactionWriter::closeAbandoned);
  }

  /** Reads every partition from each of its replicas, and with each client. */
  @Override
  public void readAll(Duration timeout) {
    try {
      for (int part = 0; part < run.plan.parts().size(); part++) {
        for (NodeAddress node : ending.replicas(part)) {
          readReplica(node, part, timeout);
        }
      }
      readers.forEach(reader -> reader.readAll(ends, run.now() + healNanos()));
    } catch (FunesException | KafkaException | StatusRuntimeException | InvalidBatchException e) {
      waits.fail("the final read of the keyed topics failed: " + e);
    }
  }

  /** A read that finds corruption is rejected, and starts the repair of the replica. */
  private void readReplica(NodeAddress node, int part, Duration timeout) {
    waits.require(
        "node %d to serve its replica of %s".formatted(node.nodeId(), run.name(part)),
        () -> {
          Read read = scanner.read(node, Scope.FINAL, part, 0, timeout);
          if (read != null) {
            run.log.add(read);
          }
          return read != null;
        });
  }

  /** Records what {@code funes verify} found, if the partition belongs to these workloads. */
  @Override
  public void verified(int node, TopicPartition partition, long endOffset, String sha256) {
    int part = run.plan.parts().stream().map(Part::name).toList().indexOf(partition);
    if (part >= 0) {
      run.log.add(new Stored(run.now(), node, part, endOffset, sha256));
    }
  }

  private boolean await(BooleanSupplier condition) {
    return waits.until(() -> {
      try {
        return condition.getAsBoolean();
      } catch (FunesException | StatusRuntimeException e) {
        scanner.failed(e);
        return false;
      }
    });
  }

  private long healNanos() {
    return TimeUnit.SECONDS.toNanos(run.shared.info.limits().healSeconds());
  }

  @Override
  public void close() {
    clients().forEach(WorkloadClient::stop);
    ending.close();
    admin.close();
    channels.close();
    waits.close();
    run.log.close();
  }
}
