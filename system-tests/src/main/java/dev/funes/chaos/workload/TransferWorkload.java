package dev.funes.chaos.workload;

import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.TransferOp;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.NewQueue;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueFigures;
import dev.funes.client.QueueRecord;
import dev.funes.client.QueueSettings;
import dev.funes.client.QueueSummary;
import jakarta.jms.JMSRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Sends numbered messages through the queues of {@link TransferOp}. */
public final class TransferWorkload implements ExtraWorkload {
  private static final int PARTITIONS = 3;
  private static final int RECORDS_PER_SECOND = 40;

  /** Enough to keep the movers busy. Without a limit, a longer run would take longer to settle. */
  private static final int BACKLOG_MAX = 1_000;

  private final WorkloadContext shared;
  private final EventLog<TransferOp> events;
  private final Admin admin;
  private final HealingWaits waits;
  private final ClientPace pace;
  private final WorkloadClient writer;
  private final List<WorkloadClient> workers = new ArrayList<>();
  private final Set<String> reached = ConcurrentHashMap.newKeySet();

  /** The messages that have neither failed nor reached the last queue. */
  private final Set<Long> backlog = ConcurrentHashMap.newKeySet();

  private long lastId;

  private TransferWorkload(Workload beside, double rateShare) {
    this.shared = beside.shared();
    this.events = EventLog.open(shared.dir, TransferOp.class);
    this.admin = beside.adminForTopics();
    this.waits = new HealingWaits(shared, "transfers");
    this.pace = shared.pace(RECORDS_PER_SECOND * rateShare);
    this.writer = client("writer", this::write);
  }

  /** Creates the queues and starts the clients. */
  public static TransferWorkload start(
      Workload beside, Supplier<List<String>> amqpServers, double rateShare) {
    TransferWorkload workload = new TransferWorkload(beside, rateShare);
    workload.start(amqpServers);
    return workload;
  }

  private void start(Supplier<List<String>> amqpServers) {
    QueueSettings settings =
        QueueSettings.DEFAULTS
            .withLeaseMillis(QueueRun.LEASE.toMillis())
            .withDeliveriesMax(QueueSettings.UNLIMITED);
    for (String queue : TransferOp.QUEUES) {
      admin
          .queues()
          .create(NewQueue.named(queue).withPartitions(PARTITIONS).withSettings(settings));
    }
    for (int i = 0; i < PARTITIONS; i++) {
      var mover = new TransferMover(shared, new NodeRotation(amqpServers, i), i);
      workers.add(client("jms-" + i, mover::moveWithJms));
      workers.add(client("native-" + i, mover::moveNatively));
    }
    workers.add(client("copies", stopped -> read(TransferOp.COPIES, stopped)));
    workers.add(client("results", stopped -> read(TransferOp.RESULTS, stopped)));
    workers.forEach(WorkloadClient::start);
    writer.start();
  }

  @Override
  public List<String> topics() {
    return TransferOp.QUEUES;
  }

  @Override
  public void awaitStarted() {
    waits.require("a transferred message", () -> reached.size() == 2);
  }

  @Override
  public void stopWriting() {
    writer.stop();
  }

  @Override
  public void settle() {
    waits.stop(List.of(writer));
    for (String queue : TransferOp.QUEUES) {
      if (waits.until(() -> isEmpty(admin.queues().describe(queue).summary()))) {
        events.add(new TransferOp.Emptied(shared.clock.nanos(), queue));
      }
    }
    waits.stop(workers);
  }

  @Override
  public void close() {
    writer.stop();
    workers.forEach(WorkloadClient::stop);
    admin.close();
    waits.close();
    events.close();
  }

  static boolean isEmpty(QueueSummary summary) {
    QueueFigures figures = summary.figures();
    return !summary.incomplete()
        && figures.ready()
                + figures.leased()
                + figures.delayed()
                + figures.dead()
                + figures.behindTransaction()
            == 0;
  }

  private void write(BooleanSupplier stopped) {
    try (Producer producer = Producer.open(shared.extraClient().build())) {
      while (!stopped.getAsBoolean()) {
        pace.await(1, stopped);
        if (backlog.size() >= BACKLOG_MAX) {
          continue;
        }
        long id = ++lastId;
        backlog.add(id);
        events.add(new TransferOp.Offered(shared.clock.nanos(), id));
        var _ =
            producer
                .send(
                    ProducerRecord.of(
                        TransferOp.SOURCE, new byte[] {(byte) id}, IdValues.SMALL.bytes(id)))
                .whenComplete((_, failure) -> {
                  if (failure == null) {
                    events.add(new TransferOp.Stored(shared.clock.nanos(), id));
                  } else {
                    backlog.remove(id);
                  }
                });
      }
    }
  }

  private void read(String queue, BooleanSupplier stopped) {
    try (QueueConsumer consumer = QueueConsumer.open(shared.extraClient().build(), queue)) {
      while (!stopped.getAsBoolean()) {
        for (QueueRecord record : consumer.poll(TransferMover.POLL)) {
          long id = IdValues.SMALL.id(record.value());
          events.add(
              new TransferOp.Arrived(
                  shared.clock.nanos(), queue, id, record.partition(), record.offset()));
          if (queue.equals(TransferOp.RESULTS)) {
            backlog.remove(id);
          }
          reached.add(queue);
          var _ = record.ack();
        }
      }
    }
  }

  /** The client starts its session over after an error. */
  private WorkloadClient client(String name, Consumer<BooleanSupplier> session) {
    return new WorkloadClient(shared, "transfer-" + name) {
      @Override
      void run() throws InterruptedException {
        while (!isStopped()) {
          try {
            session.accept(this::isStopped);
          } catch (FunesException e) {
            recover(e);
          } catch (JMSRuntimeException _) {
            // A lost connection or a rollback. C28 reports a queue that does not empty.
            pause(TransferMover.POLL.toMillis());
          }
        }
      }
    };
  }
}
