package dev.funes.broker.queue.engine.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.QueueAttributes;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.Settlement.Action;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Consumers with random prefetches and ways to fail work through a queue, across changes of leader.
 * Exactly the poison records must end as dead letters, and all others must be acknowledged.
 */
final class PoisonModelTest {
  private static final int RUNS = Integer.getInteger("funes.runs", 150);
  private static final int PARTITIONS = 2;

  /** What a consumer does when it meets a poison record. */
  private enum Failure {
    CRASH,
    NACK_ONE,
    ROLL_BACK_BATCH
  }

  private record Position(int partition, long offset) {
    static Position of(Delivery delivery) {
      return new Position(delivery.getReceipt().getPartition(), delivery.getReceipt().getOffset());
    }
  }

  private final class Consumer {
    final Failure failure = List.of(Failure.values()).get(random.nextInt(Failure.values().length));
    final int prefetch = 1 + random.nextInt(20);
    final List<Delivery> held = new ArrayList<>();
    String name = "c" + names++;

    void act() {
      if (held.size() < prefetch && random.nextBoolean()) {
        held.addAll(test.lease(name, prefetch - held.size()));
      } else if (!held.isEmpty()) {
        handle(List.copyOf(failure == Failure.ROLL_BACK_BATCH ? held : held.subList(0, 1)));
      }
    }

    void handle(List<Delivery> batch) {
      held.removeAll(batch);
      if (batch.stream().map(Position::of).noneMatch(poison::contains)) {
        var _ = test.settle(batch, Action.ACK, 0);
        batch.forEach(each -> acknowledged.add(Position.of(each)));
      } else if (failure == Failure.CRASH) {
        var _ = test.renew(QueueFixture.renewal(name, 2, HolderRenewal.Kind.LEAVE));
        held.clear();
        name = "c" + names++;
      } else {
        var _ = test.settle(batch, Action.NACK, 0);
      }
    }
  }

  private final Set<Position> good = new HashSet<>();
  private final Set<Position> poison = new HashSet<>();
  private final Set<Position> acknowledged = new HashSet<>();
  private Random random;
  private QueueFixture test;
  private int names;

  @Test
  void onlyPoisonRecordsBecomeDeadLetters() {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    System.out.println("PoisonModelTest: -Dfunes.seed=" + seed);
    for (int run = 0; run < RUNS; run++) {
      try {
        new PoisonModelTest().run(seed + run);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("-Dfunes.seed=" + (seed + run), e);
      }
    }
  }

  private void run(long seed) {
    random = new Random(new Random(seed).nextLong());
    int kind = random.nextInt(4);
    int limit = 2 + random.nextInt(5);
    test =
        new QueueFixture(
            PARTITIONS,
            settings ->
                settings.setDeliveriesMax(limit).setOrderedByKey(kind == 0).setFair(kind == 2));
    test.windowCapacity = random.nextBoolean() ? 0 : test.windowCapacity;
    if (kind == 1) {
      test.queue =
          test.queue.toBuilder().putAttributes(QueueAttributes.MESSAGE_GROUPS, "true").build();
      test.reload();
    }
    List<Consumer> consumers =
        IntStream.range(0, 1 + random.nextInt(3)).mapToObj(_ -> new Consumer()).toList();
    for (int turn = 0; turn < 200 || !isFinished(); turn++) {
      assertThat(turn).as("turns to empty the queue").isLessThan(20_000);
      if (turn < 200 && random.nextInt(10) == 0) {
        IntStream.range(0, random.nextInt(8)).forEach(_ -> append());
      }
      if (random.nextInt(50) == 0) {
        test.reload();
      }
      consumers.get(random.nextInt(consumers.size())).act();
    }

    assertThat(acknowledged).isEqualTo(good);
    for (Position each : poison) {
      assertThat(test.machine.partition(each.partition).dead().contains(each.offset)).isTrue();
    }
    assertThat(test.deadLetters()).allMatch(each -> each.getDeliveryCount() == limit);
  }

  private void append() {
    int partition = random.nextInt(PARTITIONS);
    String key = random.nextBoolean() ? null : "k" + random.nextInt(5);
    long offset = test.logs.get(partition).append(test.now, key).offset();
    (random.nextInt(12) == 0 ? poison : good).add(new Position(partition, offset));
  }

  private boolean isFinished() {
    long dead = test.machine.partitions().stream().mapToLong(each -> each.dead().count()).sum();
    return acknowledged.size() + dead == good.size() + poison.size();
  }
}
