package dev.funes.broker.queue.engine.machine;

import static dev.funes.broker.queue.engine.machine.QueueFixture.offsets;
import static dev.funes.proto.v1.Settlement.Action.ACK;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.engine.rows.RowKeys;
import dev.funes.broker.queue.engine.rows.RowValues;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.window.PassedRecords;
import dev.funes.broker.queue.engine.window.UnsettledWindow;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.record.MessageHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A queue continues from stored rows that the engine does not write in this form: windows that
 * stopped their partition, progress without drop counts, and the short form of passed records. The
 * file {@code captured-states.txt} has the rows, and must not be regenerated.
 */
final class CapturedStatesTest {
  private static final int RECORDS = 60;
  private static final long DELAY_MILLIS = 2_000;

  /** Each line of a state is a kind, followed by pairs of the form {@code name=value}. */
  record State(String title, List<String[]> lines) {
    Stream<String[]> of(String kind) {
      return lines.stream()
          .filter(line -> line[0].equals(kind))
          .flatMap(line -> Arrays.stream(line).skip(1))
          .map(pair -> pair.split("="));
    }

    Map<Long, Long> byOffset(String kind) {
      Map<Long, Long> values = new TreeMap<>();
      of(kind).forEach(pair -> values.put(Long.parseLong(pair[0]), Long.parseLong(pair[1])));
      return values;
    }

    @Override
    public String toString() {
      return title;
    }
  }

  static Stream<Arguments> states() throws IOException {
    try (InputStream in = CapturedStatesTest.class.getResourceAsStream("captured-states.txt")) {
      return Arrays.stream(new String(in.readAllBytes(), UTF_8).split("\n\n"))
          .filter(block -> !block.startsWith("#"))
          .map(block -> block.lines().toList())
          .map(lines ->
              new State(
                  lines.getFirst(), lines.stream().skip(1).map(each -> each.split(" ")).toList()))
          .flatMap(state -> Stream.of(Arguments.of(state, 0), Arguments.of(state, 1_000_000)));
    }
  }

  @ParameterizedTest(name = "{0}, with room for {1}")
  @MethodSource("states")
  void everyUnsettledRecordIsDeliveredOnceAndKeepsItsCount(State state, long windowCapacity) {
    QueueFixture test = queueOf(state.title().split(" ", 2)[0]);
    HexFormat hex = HexFormat.of();
    state.of("row").forEach(pair -> test.rows.put(hex.parseHex(pair[0]), hex.parseHex(pair[1])));
    test.windowCapacity = windowCapacity;
    test.reload();
    Map<Long, Long> unsettled = state.byOffset("unsettled");
    Map<Long, Long> leased = state.byOffset("leased");

    assertThat(test.figures().leased()).isEqualTo(leased.size());
    assertCountsMatchRows(test.machine.partition(0).passed());
    long first = leased.keySet().iterator().next();
    assertThat(test.settle(List.of(delivery(first, leased.get(first))), ACK, 0))
        .containsExactly(SettleResponse.Result.SETTLED);
    unsettled.remove(first);
    test.pass(QueueFixture.LEASE_MILLIS);
    List<Delivery> delivered = drain(test);

    assertThat(offsets(delivered)).containsExactlyInAnyOrderElementsOf(unsettled.keySet());
    for (Delivery each : delivered) {
      long offset = each.getReceipt().getOffset();
      assertThat(each.getDeliveryCount()).as("at %d", offset).isEqualTo(unsettled.get(offset) + 1);
    }
    if (test.last.rules().ordersKeys()) {
      assertThat(
              offsets(delivered).stream().collect(Collectors.groupingBy(CapturedStatesTest::key)))
          .allSatisfy((_, ofKey) -> assertThat(ofKey).isSorted());
    }
    Map<Long, Long> dead = state.byOffset("dead");
    assertThat(test.deadLetters())
        .map(each -> Map.entry(each.getRecord().getOffset(), (long) each.getDeliveryCount()))
        .containsExactlyElementsOf(dead.entrySet());
    assertThat(test.figures().progress().ackedTotal()).isEqualTo(RECORDS - dead.size());
    assertThat(test.rows.keySet())
        .map(key -> key[Integer.BYTES])
        .isSubsetOf(RowKeys.PROGRESS, RowKeys.DEAD, RowKeys.LEVEL_SPANS);
  }

  @Test
  void aStoredWindowThatOneKeyHasFilledDoesNotHideTheOtherKeys() {
    QueueFixture test = new QueueFixture(1, settings -> settings.setOrderedByKey(true));
    int size = UnsettledWindow.SMALL_RECORDS_MAX;
    test.append(size, "hot");
    assertThat(test.lease("", 10)).hasSize(1);
    test.rows.keySet().removeIf(key -> key[Integer.BYTES] != RowKeys.PROGRESS);
    UnsettledRange hot = test.machine.partition(0).rangeAt(0);
    for (long offset = 0; offset < size; offset++) {
      test.rows.put(
          RowKeys.of(0, RowKeys.RANGE, offset + 1),
          RowValues.of(offset == 0 ? hot : UnsettledRange.unread(offset, hot.key(), hot.traits())));
    }
    test.append(5, "hot");
    test.append(1, "cold");
    test.windowCapacity = 0;
    test.reload();
    assertThat(test.machine.partition(0).window().size()).isEqualTo(size);

    assertThat(offsets(test.lease("", 10))).containsExactly(size + 5L);
    test.pass(QueueFixture.LEASE_MILLIS);
    assertThat(offsets(drain(test)).stream().filter(offset -> offset < size + 5).toList())
        .isEqualTo(LongStream.range(0, size + 5).boxed().toList());
  }

  /** Returns the definition and the log that the states of a kind were captured with. */
  static QueueFixture queueOf(String kind) {
    QueueFixture test =
        new QueueFixture(
            1,
            settings ->
                switch (kind) {
                  case "ordered" -> settings.setOrderedByKey(true);
                  case "ordered-bytes" -> settings.setOrderedByKey(true).setLengthBytesMax(1 << 20);
                  case "priorities" -> settings.setPriorityMax(2);
                  case "unlimited-nacks" -> settings.setUnlimitedNacks(true).setDeliveriesMax(3);
                  default -> settings;
                });
    switch (kind) {
      case "quorum" -> test.setAttribute(QueueAttributes.QUORUM, "true");
      case "groups" -> test.setAttribute(QueueAttributes.MESSAGE_GROUPS, "true");
      default -> {}
    }
    for (int offset = 0; offset < RECORDS; offset++) {
      if (offset == 8) {
        test.append(1, key(offset), MessageHeaders.DELIVER_AT, test.now + DELAY_MILLIS);
      } else {
        test.append(1, key(offset), MessageHeaders.PRIORITY, offset % 3);
      }
    }
    return test;
  }

  private static void assertCountsMatchRows(PassedRecords passed) {
    List<UnsettledRange> ready =
        passed.from(0, RECORDS).stream()
            .filter(range -> range.state() == UnsettledRange.State.READY)
            .toList();
    assertThat(passed.counts().ready())
        .isEqualTo(ready.stream().mapToLong(UnsettledRange::size).sum());
    assertThat(ready).allMatch(range -> passed.counts().hasReady(range.traits().level()));
  }

  private static String key(long offset) {
    return offset >= 10 && offset < 40 ? "hot" : "key" + offset % 10;
  }

  private static Delivery delivery(long offset, long leaseId) {
    return Delivery.newBuilder()
        .setReceipt(
            Receipt.newBuilder()
                .setQueueId(QueueFixture.QUEUE_ID)
                .setOffset(offset)
                .setLeaseId(leaseId))
        .build();
  }

  /** Acknowledges all records, and changes the leader in between. */
  private static List<Delivery> drain(QueueFixture test) {
    List<Delivery> all = new ArrayList<>();
    for (List<Delivery> next = test.lease("", 5); !next.isEmpty(); next = test.lease("", 5)) {
      assertThat(test.settle(next, ACK, 0)).containsOnly(SettleResponse.Result.SETTLED);
      if (all.size() < RECORDS) {
        test.reload();
      }
      all.addAll(next);
    }
    return all;
  }
}
