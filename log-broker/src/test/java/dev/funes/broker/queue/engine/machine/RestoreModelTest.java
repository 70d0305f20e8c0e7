package dev.funes.broker.queue.engine.machine;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.engine.call.CloseSlotCall;
import dev.funes.broker.queue.engine.call.PurgeCall;
import dev.funes.broker.queue.engine.call.RedriveCall;
import dev.funes.broker.queue.engine.call.StageCall;
import dev.funes.broker.queue.engine.transfer.StateExport;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.RedrivePartsRequest;
import dev.funes.proto.v1.SettlePartsRequest;
import dev.funes.proto.v1.Settlement;
import dev.funes.record.MessageHeaders;
import dev.funes.transaction.TransactionEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Brings queues with random combinations of all settings into random states, and restores each at
 * random points, also in the middle of a purge, a rewind or a transaction.
 */
final class RestoreModelTest {
  private static final int RUNS = Integer.getInteger("funes.runs", 50);
  private static final int OPERATIONS = 200;
  private static final int PARTITIONS = 2;
  private static final List<String> HOLDERS = List.of("", "a", "b");
  private static final List<Settlement.Action> ACTIONS =
      List.of(
          Settlement.Action.ACK,
          Settlement.Action.ACK,
          Settlement.Action.NACK,
          Settlement.Action.NACK,
          Settlement.Action.REJECT,
          Settlement.Action.RETURN);

  private final List<Delivery> received = new ArrayList<>();
  private Random random;
  private QueueFixture queue;
  private long producers;

  @Test
  void aRestoredQueueDeliversWhatTheOriginalDoes() {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    System.out.println("RestoreModelTest: -Dfunes.seed=" + seed);
    for (int run = 0; run < RUNS; run++) {
      try {
        new RestoreModelTest().run(seed + run);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("-Dfunes.seed=" + (seed + run), e);
      }
    }
  }

  private void run(long seed) {
    random = new Random(new Random(seed).nextLong());
    createQueue();
    // The transactions of even producers commit.
    StateExport.Decisions decisions = (producerId, _) -> producerId % 2 == 0;
    for (int i = 0; i < OPERATIONS; i++) {
      operate(random.nextInt(PARTITIONS));
      if (!chance(3)) {
        queue.step();
      }
      if (chance(50)) {
        new RestoreComparison(queue, random, decisions).check();
      } else if (chance(150)) {
        continueWith(new RestoreComparison(queue, random, decisions).restore(queue));
      }
    }
  }

  private void createQueue() {
    int order = random.nextInt(6);
    queue =
        new QueueFixture(
            PARTITIONS,
            settings ->
                settings
                    .setOrderedByKey(order == 0)
                    .setPriorityMax(order == 1 || order == 2 ? 6 : 0)
                    .setFairPriorities(order == 3)
                    .setFair(chance(3))
                    .setLengthMax(chance(4) ? 10 : -1)
                    .setLengthBytesMax(chance(4) ? 100 : -1)
                    .setOverflowValue(random.nextInt(2))
                    .setDeliveriesMax(chance(2) ? 1 + random.nextInt(4) : -1)
                    .setTtlMillis(chance(4) ? 4_000 * random.nextInt(4) : -1)
                    .setDelayMillis(chance(6) ? 1_500 : 0)
                    .setUnlimitedNacks(chance(4))
                    .setDelayedRetryValue(chance(3) ? random.nextInt(4) : 0)
                    .setDelayedRetryMinMillis(700)
                    .setDeadLettersMax(chance(5) ? 3 : -1)
                    .setKeepAtDeliveryLimit(chance(2))
                    .setSingleActiveConsumer(chance(8))
                    .setDeadLetters(
                        DeadLetterPolicy.newBuilder()
                            .setAction(
                                chance(4)
                                    ? DeadLetterPolicy.Action.DISCARD
                                    : DeadLetterPolicy.Action.KEEP)
                            .setDiscardExpired(chance(4)))
                    .setFilter(chance(15) ? "key != 'k0'" : ""));
    if (order > 0 && chance(3)) {
      queue.setAttribute(QueueAttributes.QUORUM, "true");
    }
    if (order > 0 && chance(2)) {
      queue.setAttribute(
          QueueAttributes.MESSAGE_GROUPS, chance(2) ? "true" : QueueAttributes.STICKY);
      if (chance(2)) {
        queue.setAttribute(QueueAttributes.OVERTAKING, "true");
      }
    }
    queue.windowCapacity = chance(2) ? 0 : queue.windowCapacity;
    endBudgetsAnywhere();
  }

  private void endBudgetsAnywhere() {
    AtomicLong nanos = new AtomicLong();
    queue.nanos = () -> nanos.addAndGet(chance(10) ? 1_000_000_000 : 0);
  }

  /** The run goes on with the restored queue, so that later restores meet its state and its gap. */
  private void continueWith(QueueFixture restored) {
    queue = restored;
    queue.step();
    received.clear();
    endBudgetsAnywhere();
  }

  private void operate(int partition) {
    MemoryLog log = queue.logs.get(partition);
    int pick = random.nextInt(100);
    if (pick < 25) {
      IntStream.rangeClosed(0, random.nextInt(4)).forEach(_ -> append(log));
    } else if (pick < 50) {
      lease();
    } else if (pick < 72) {
      Settlement.Action action = ACTIONS.get(random.nextInt(ACTIONS.size()));
      long millis = chance(2) ? 0 : random.nextInt(3_000);
      send(
          new SettleCall(
              recent()
                  .map(each -> QueueFixture.settlement(each, action).setMillis(millis).build())
                  .toList()));
    } else if (pick < 77) {
      stage(partition);
    } else if (pick < 87) {
      queue.now += random.nextInt(chance(10) ? 6_000 : 500);
    } else if (pick < 92) {
      send(QueueFixture.removeCall(partition, false, anyOffset(log)));
    } else if (pick < 94) {
      send(new RedriveCall(RedrivePartsRequest.getDefaultInstance()));
    } else {
      disturb(partition, log);
    }
  }

  private void disturb(int partition, MemoryLog log) {
    switch (random.nextInt(6)) {
      case 0 -> {
        log.trim(
            Math.min(
                log.end(), LongStream.generate(() -> anyOffset(log)).limit(2).min().orElseThrow()));
        queue.run(); // Only a leader that has seen an offset gap knows it after a trim.
      }
      case 1 -> log.compact(anyOffset(log));
      case 2 -> send(QueueFixture.rewindCall(partition, anyOffset(log), chance(2)));
      case 3 -> send(new PurgeCall(chance(2)));
      default -> purgeBehindTransaction(log);
    }
  }

  private void purgeBehindTransaction(MemoryLog log) {
    if (!log.committed && log.transactional.isEmpty()) {
      log.transactional.add(append(log));
      IntStream.range(0, 3).forEach(_ -> append(log));
      log.transactional.add(append(log));
      append(log);
      send(new PurgeCall(false));
    } else {
      log.committed = true;
    }
  }

  private long append(MemoryLog log) {
    log.valueBytes = random.nextInt(20);
    return log.append(
            queue.now,
            chance(5) ? null : "k" + random.nextInt(6),
            MessageHeaders.PRIORITY,
            chance(2) ? 0 : random.nextInt(9),
            MessageHeaders.DELIVER_AT,
            chance(6) ? queue.now + random.nextInt(6_000) : 0,
            MessageHeaders.EXPIRES_AT,
            chance(10) ? queue.now + random.nextInt(8_000) : Long.MAX_VALUE)
        .offset();
  }

  private void lease() {
    String holder = HOLDERS.get(random.nextInt(HOLDERS.size()));
    var request =
        LeaseRecordsRequest.newBuilder()
            .setHolder(holder)
            .setEpoch(1)
            .setRecordsMax(1 + random.nextInt(6))
            .setTransferLease(holder.isEmpty() && chance(5));
    var _ =
        queue
            .submit(new LeaseCall(request.build()))
            .thenAccept(response -> received.addAll(response.getDeliveriesList()));
  }

  /** The decision may or may not have reached the queue when it is restored. */
  private void stage(int partition) {
    long producerId = producers++;
    Settlement.Action action = chance(3) ? Settlement.Action.REJECT : Settlement.Action.ACK;
    var request = SettlePartsRequest.newBuilder().setProducerId(producerId).setTransactionNumber(1);
    recent()
        .filter(each -> each.getReceipt().getPartition() == partition)
        .forEach(each -> request.addSettlements(QueueFixture.settlement(each, action)));
    send(new StageCall(request.build()));
    if (chance(2)) {
      send(
          new CloseSlotCall(
              partition, new TransactionEnd(producerId, (short) 1, 1, producerId % 2 == 0)));
    }
  }

  private Stream<Delivery> recent() {
    return received.stream().skip(Math.max(0, received.size() - 8)).filter(_ -> chance(3));
  }

  private long anyOffset(MemoryLog log) {
    return log.records.keySet().stream()
        .skip(random.nextInt(log.records.size() + 1))
        .findFirst()
        .orElse(log.start);
  }

  private void send(QueueCall<?> call) {
    var _ = queue.submit(call);
  }

  private boolean chance(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }
}
