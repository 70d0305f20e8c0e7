package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RecordBufferTest {
  private static final SendCallback IGNORED = (position, failure) -> {};
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

  @Test
  void aBatchLingersWhileOthersAreInFlight() {
    RecordBuffer buffer = new RecordBuffer(ClientConfig.builder().build(), () -> 0, () -> {});
    PendingBatches lane = laneWithOneRecord(buffer);

    assertThat(buffer.readyInNanos(lane, InFlightState.OTHER_NODE, 0)).isEqualTo(millis(5));
    assertThat(buffer.takeReady(lane, InFlightState.OTHER_NODE, 0)).isNull();

    assertThat(buffer.readyInNanos(lane, InFlightState.NONE, 0)).isZero();
    assertThat(buffer.takeReady(lane, InFlightState.NONE, 0)).isNotNull();
  }

  @Test
  void aBatchLingersLongerBehindBatchesForTheSameNode() {
    RecordBuffer buffer = new RecordBuffer(ClientConfig.builder().build(), () -> 0, () -> {});
    PendingBatches lane = laneWithOneRecord(buffer);

    assertThat(buffer.readyInNanos(lane, InFlightState.SAME_NODE, 0)).isEqualTo(millis(20));
    assertThat(buffer.takeReady(lane, InFlightState.SAME_NODE, millis(19))).isNull();
    assertThat(buffer.takeReady(lane, InFlightState.SAME_NODE, millis(20))).isNotNull();
  }

  @Test
  void anExplicitLingerDoesNotAdapt() {
    ClientConfig config = ClientConfig.builder().linger(Duration.ofMillis(100)).build();
    RecordBuffer buffer = new RecordBuffer(config, () -> 0, () -> {});
    PendingBatches lane = laneWithOneRecord(buffer);

    assertThat(buffer.readyInNanos(lane, InFlightState.NONE, 0)).isEqualTo(millis(100));
    assertThat(buffer.readyInNanos(lane, InFlightState.SAME_NODE, 0)).isEqualTo(millis(100));
  }

  @Test
  void batchesGrowWhileHalfOfTheBufferIsInUse() {
    ClientConfig config =
        ClientConfig.builder()
            .linger(Duration.ofMillis(5))
            .batchBytes(64 << 10)
            .bufferBytes(4 << 20)
            .build();
    RecordBuffer buffer = new RecordBuffer(config, () -> 0, () -> {});
    PendingBatches lane = laneWithOneRecord(buffer);
    fill(buffer, PARTITION, 64 << 10);
    ProducerBatch first = buffer.takeReady(lane, InFlightState.NONE, 0);
    assertThat(first).isNotNull();

    fill(buffer, new TopicPartition("orders", 1), 2 << 20);
    fill(buffer, PARTITION, 256 << 10);
    assertThat(buffer.readyInNanos(lane, InFlightState.NONE, 0)).isPositive();
    fill(buffer, PARTITION, 768 << 10);
    assertThat(buffer.readyInNanos(lane, InFlightState.NONE, 0)).isZero();
  }

  @Test
  void aBatchThatGrowsBehindAnotherDoesNotWakeTheSender() {
    AtomicInteger wakes = new AtomicInteger();
    RecordBuffer buffer =
        new RecordBuffer(ClientConfig.builder().build(), () -> 0, wakes::incrementAndGet);
    PendingBatches lane = laneWithOneRecord(buffer);
    fill(buffer, PARTITION, 80 << 10);
    wakes.set(0);

    fill(buffer, PARTITION, 256 << 10);

    assertThat(wakes).hasValue(0);
    assertThat(buffer.takeReady(lane, InFlightState.SAME_NODE, 0)).isNotNull();
    assertThat(buffer.takeReady(lane, InFlightState.SAME_NODE, 0)).isNotNull();
  }

  @Test
  void aFullBatchNeverWaitsForALongLinger() {
    ClientConfig config =
        ClientConfig.builder().linger(Duration.ofSeconds(10)).bufferBytes(2 << 20).build();
    RecordBuffer buffer = new RecordBuffer(config, () -> 0, () -> {});
    PendingBatches lane = laneWithOneRecord(buffer);

    fill(buffer, new TopicPartition("orders", 1), 1 << 20);
    fill(buffer, PARTITION, 64 << 10);
    assertThat(buffer.readyInNanos(lane, InFlightState.NONE, 0)).isZero();
  }

  @Test
  void aBatchIsSealedOnceAnotherRecordWouldNotFit() {
    RecordBuffer buffer = halfFull();
    byte[] value = new byte[1 << 10];
    long bytes = RecordSize.bytes(null, value, List.of());

    int records = 1;
    while (!buffer.append(
        PARTITION, 1, null, value, List.of(), bytes, Integer.MAX_VALUE, IGNORED, 0)) {
      records++;
    }

    PendingBatches lane = buffer.signalledLanes().getLast();
    assertThat(buffer.takeReady(lane, InFlightState.NONE, 0))
        .returns(records, ProducerBatch::recordCount);
    assertThat(buffer.isEmpty(lane)).isTrue();
    assertThat((long) buffer.stickyBytesMax()).isBetween(bytes * records, 2 * bytes * records);
  }

  @Test
  void reportsASealedBatchWhenOneRecordFillsIt() {
    RecordBuffer buffer = halfFull();
    byte[] value = new byte[600 << 10];
    long bytes = RecordSize.bytes(null, value, List.of());

    assertThat(
            buffer.append(
                PARTITION, 1, null, value, List.of(), bytes, Integer.MAX_VALUE, IGNORED, 0))
        .isTrue();
  }

  @Test
  void recordsWithoutAKeyStayForOneGrownBatchWhileTheClusterKeepsUp() {
    RecordBuffer buffer = new RecordBuffer(ClientConfig.builder().build(), () -> 0, () -> {});

    assertThat(buffer.stickyBytesMax()).isEqualTo((1 << 20) - 256);
  }

  private static RecordBuffer halfFull() {
    RecordBuffer buffer = new RecordBuffer(ClientConfig.builder().build(), () -> 0, () -> {});
    fill(buffer, new TopicPartition("orders", 1), 8 << 20);
    return buffer;
  }

  private static long millis(int millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private static void fill(RecordBuffer buffer, TopicPartition partition, int bytes) {
    for (int filled = 0; filled < bytes; filled += 1 << 10) {
      var _ =
          buffer.append(
              partition,
              1,
              null,
              new byte[1 << 10],
              List.of(),
              1 << 10,
              Integer.MAX_VALUE,
              IGNORED,
              0);
    }
  }

  private static PendingBatches laneWithOneRecord(RecordBuffer buffer) {
    var _ =
        buffer.append(
            PARTITION, 1, null, new byte[10], List.of(), 20, Integer.MAX_VALUE, IGNORED, 0);
    return buffer.signalledLanes().getFirst();
  }
}
