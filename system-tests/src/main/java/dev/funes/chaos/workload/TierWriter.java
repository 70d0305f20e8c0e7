package dev.funes.chaos.workload;

import dev.funes.chaos.history.StoreOp;
import dev.funes.chaos.history.StoreOp.Appended;
import dev.funes.client.FunesException;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Writes to each partition of the tiered topic in turn. */
final class TierWriter extends WorkloadClient {
  private static final int RECORDS_PER_SECOND = 6;

  private record Position(int partition, long offset) {}

  private final StoreRun run;
  private final ClientPace pace = new ClientPace(RECORDS_PER_SECOND);
  private final Map<Position, Long> sentNanos = new ConcurrentHashMap<>();
  private long lastId;

  TierWriter(StoreRun run) {
    super(run.shared(), "tier-writer");
    this.run = run;
  }

  /** True if the record at this offset is acknowledged, and was sent less than this long ago. */
  boolean isYoungerThan(Duration age, int partition, long offset) {
    Long sent = sentNanos.get(new Position(partition, offset));
    return sent != null && run.now() - sent < age.toNanos();
  }

  @Override
  void run() throws InterruptedException {
    while (!isStopped()) {
      try (Producer producer = Producer.open(run.shared().extraClient().build())) {
        while (!isStopped()) {
          pace.await(1, this::isStopped);
          send(producer, ++lastId);
          producer.flush();
        }
      } catch (FunesException e) {
        recover(e);
      }
    }
  }

  private void send(Producer producer, long id) {
    int partition = Math.floorMod(id, StoreOp.TIERED_PARTITIONS);
    long now = run.now();
    ProducerRecord record =
        new ProducerRecord(
            StoreOp.TIERED_TOPIC,
            partition,
            null,
            IdValues.LARGE.bytes(id),
            List.of(),
            ProducerRecord.NOW);
    var _ =
        producer
            .send(record)
            .thenAccept(at -> {
              sentNanos.put(new Position(partition, at.offset()), now);
              run.log().add(new Appended(run.now(), partition, at.offset(), id));
            });
  }
}
