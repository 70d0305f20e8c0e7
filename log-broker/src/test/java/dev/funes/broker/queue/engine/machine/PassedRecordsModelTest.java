package dev.funes.broker.queue.engine.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.QueueAttributes;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import dev.funes.record.MessageHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Builds random backlogs of every kind behind a window of 16 records, and changes the leader. A
 * consumer must get a record exactly if one is due, matches its selector and is not behind its key.
 */
final class PassedRecordsModelTest {
  private static final int RUNS = Integer.getInteger("funes.runs", 40);
  private static final int OPERATIONS = 500;
  private static final long LEASE_MILLIS = 4_000;
  private static final List<String> HOLDERS = List.of("a", "b", "c");
  private static final List<String> SELECTORS = List.of("", "", "0*", "1*", "00", "21");

  private enum Order {
    NONE,
    BY_KEY,
    GROUPS,
    OVERTAKING
  }

  private static final class Sent {
    long offset;
    String key;
    String id;
    int priority;
    long dueMillis;
    boolean isDelayedFirst;
    Delivery lease;
    String holder;
    int deliveries;

    boolean matches(String selector) {
      return id.startsWith(selector.replace("*", ""));
    }

    @Override
    public String toString() {
      return "%d (key %s, id %s, holder %s)".formatted(offset, key, id, holder);
    }
  }

  private final List<Sent> unsettled = new ArrayList<>();
  private Random random;
  private QueueFixture queue;
  private Order order;
  private int keys;
  private long epoch = 1;

  @Test
  void aRecordThatIsDueAndNotBehindItsKeyReachesAConsumerThatCanTakeIt() {
    long seed = Long.getLong("funes.seed", 1);
    for (int run = 0; run < RUNS; run++) {
      try {
        new PassedRecordsModelTest().run(seed + run);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("-Dfunes.seed=" + (seed + run), e);
      }
    }
  }

  private void run(long seed) {
    random = new Random(new Random(seed).nextLong());
    order = Order.values()[random.nextInt(Order.values().length)];
    keys = random.nextBoolean() ? 4 : 60;
    queue =
        new QueueFixture(
            1,
            settings ->
                settings
                    .setLeaseMillis(LEASE_MILLIS)
                    .setOrderedByKey(order == Order.BY_KEY)
                    .setFair(random.nextInt(3) == 0)
                    .setPriorityMax(order != Order.BY_KEY && random.nextBoolean() ? 9 : 0));
    if (order == Order.GROUPS || order == Order.OVERTAKING) {
      queue.setAttribute(QueueAttributes.MESSAGE_GROUPS, "true");
    }
    if (order == Order.OVERTAKING) {
      queue.setAttribute(QueueAttributes.OVERTAKING, "true");
    }
    queue.windowCapacity = 0;
    queue.nanos =
        new LongSupplier() {
          long nanos;

          @Override
          public long getAsLong() {
            return nanos += random.nextInt(50) == 0 ? 1_000_000_000 : 0; // Ends a budget anywhere.
          }
        };
    for (int i = 0; i < OPERATIONS; i++) {
      operate(HOLDERS.get(random.nextInt(HOLDERS.size())));
      if (random.nextInt(OPERATIONS / 3) == 0) {
        restore();
      }
    }
    for (int round = 0; !unsettled.isEmpty(); round++) {
      assertThat(round).as("rounds to drain the queue").isLessThan(5_000);
      pass(500);
      lease("a", "", 20);
      settle(leased(), Settlement.Action.ACK, 0);
    }
    assertThat(queue.rows).as("only the progress remains").hasSize(1);
  }

  private void operate(String holder) {
    int pick = random.nextInt(100);
    if (pick < 20) {
      IntStream.rangeClosed(0, random.nextInt(8)).forEach(_ -> append());
    } else if (pick < 65) {
      lease(holder, SELECTORS.get(random.nextInt(SELECTORS.size())), 1 + random.nextInt(6));
    } else if (pick < 90) {
      List<Sent> chosen = leased().stream().filter(_ -> random.nextInt(10) == 0).toList();
      boolean acks = random.nextInt(3) > 0;
      queue.heldMillis = pick % 2; // A retry that begins during a hold is kept in the window.
      settle(
          chosen, acks ? Settlement.Action.ACK : Settlement.Action.NACK, random.nextInt(2) * 900L);
      queue.heldMillis = 0;
    } else if (pick < 96) {
      pass(random.nextInt(700));
    } else if (pick < 97) {
      queue.renew(QueueFixture.renewal(holder, epoch++, HolderRenewal.Kind.LEAVE));
      leased().stream()
          .filter(each -> each.holder.equals(holder))
          .forEach(each -> each.holder = null);
    } else {
      queue.reload();
    }
  }

  /** The run goes on with the restored queue, in which every lease has ended. */
  private void restore() {
    LongSupplier nanos = queue.nanos;
    queue = new RestoreComparison(queue, random).restore(queue);
    queue.nanos = nanos;
    leased().forEach(each -> each.holder = null);
  }

  private void append() {
    Sent sent = new Sent();
    sent.key = random.nextInt(4) == 0 ? null : "k" + random.nextInt(keys);
    sent.id = "" + random.nextInt(3) + random.nextInt(3);
    sent.priority =
        queue.queue.getSettings().getPriorityMax() > 0 && random.nextInt(3) == 0
            ? random.nextInt(10)
            : 4;
    sent.dueMillis = random.nextInt(5) == 0 ? queue.now + 1 + random.nextInt(8_000) : 0;
    sent.isDelayedFirst = sent.dueMillis > 0;
    sent.offset =
        queue
            .log()
            .append(
                queue.now,
                sent.key,
                "id",
                sent.id,
                MessageHeaders.PRIORITY,
                sent.priority,
                MessageHeaders.DELIVER_AT,
                sent.dueMillis)
            .offset();
    unsettled.add(sent);
  }

  private void pass(long millis) {
    queue.pass(millis);
    leased().stream()
        .filter(each -> each.lease.getDeadlineMillis() <= queue.now)
        .forEach(each -> each.holder = null);
  }

  private void lease(String holder, String selector, int records) {
    LeaseRecordsRequest.Builder request =
        LeaseRecordsRequest.newBuilder()
            .setHolder(holder)
            .setEpoch(epoch)
            .setSelector(selector)
            .setRecordsMax(records);
    List<Delivery> deliveries = queue.call(new LeaseCall(request.build())).getDeliveriesList();
    if (deliveries.isEmpty()) {
      assertThat(unsettled)
          .as("withheld from %s with '%s' in %s", holder, selector, order)
          .noneMatch(each -> isAvailable(each, holder, selector, true));
    }
    for (Delivery delivery : deliveries) {
      Sent sent =
          unsettled.stream()
              .filter(each -> each.offset == delivery.getReceipt().getOffset())
              .findAny()
              .orElseThrow();
      assertThat(isAvailable(sent, holder, selector, false))
          .as("%s is available to %s with '%s' in %s", sent, holder, selector, order)
          .isTrue();
      assertThat(delivery.getDeliveryCount()).isEqualTo(++sent.deliveries);
      sent.lease = delivery;
      sent.holder = holder;
    }
    assertThat(queue.figures().leased()).isEqualTo(leased().size());
    assertThat(queue.machine.partition(0).window().size()).isLessThanOrEqualTo(64);
  }

  /**
   * @param isCertain true if the queue must deliver the record; false if it may
   */
  private boolean isAvailable(Sent sent, String holder, String selector, boolean isCertain) {
    if (sent.holder != null || sent.dueMillis > queue.now || !sent.matches(selector)) {
      return false;
    }
    return order == Order.NONE
        || sent.key == null
        || unsettled.stream()
            .filter(other -> sent.key.equals(other.key) && other.offset != sent.offset)
            .noneMatch(other -> blocks(other, sent, holder, selector, isCertain));
  }

  private boolean blocks(Sent other, Sent sent, String holder, String selector, boolean isCertain) {
    boolean isEarlier = other.offset < sent.offset;
    if (order == Order.BY_KEY) {
      return isEarlier;
    }
    if (other.holder != null) {
      return !other.holder.equals(holder)
          || !(isEarlier || (order == Order.OVERTAKING && sent.deliveries == 0));
    }
    boolean mayBeOvertaken =
        order == Order.OVERTAKING
            && other.deliveries == 0
            && (isCertain
                ? other.dueMillis > queue.now
                : other.isDelayedFirst || other.priority != sent.priority);
    return isEarlier && other.matches(selector) && !mayBeOvertaken;
  }

  private void settle(List<Sent> chosen, Settlement.Action action, long delayMillis) {
    assertThat(queue.settle(chosen.stream().map(each -> each.lease).toList(), action, delayMillis))
        .allMatch(result -> result == SettleResponse.Result.SETTLED);
    for (Sent each : chosen) {
      each.holder = null;
      each.dueMillis = queue.now + delayMillis;
    }
    if (action == Settlement.Action.ACK) {
      unsettled.removeAll(chosen);
    }
  }

  private List<Sent> leased() {
    return unsettled.stream().filter(each -> each.holder != null).toList();
  }
}
