package dev.funes.sharedload;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A consumer that reads a backlog of 128 MiB from its start, repeatedly. */
final class BacklogReplay implements Application {
  private static final int RECORD_BYTES = 1 << 10;
  private static final int RECORDS = 128 << 10;

  private final Topic topic;

  BacklogReplay(Load load) throws Exception {
    topic = new Topic(load);
    byte[] value = new byte[RECORD_BYTES];
    ThreadLocalRandom.current().nextBytes(value);
    List<Future<?>> sent = new ArrayList<>();
    try (var producer = topic.newProducer(256 << 10, "none")) {
      for (int i = 0; i < RECORDS; i++) {
        sent.add(producer.send(new ProducerRecord<>(topic.name, value)));
      }
    }
    for (Future<?> each : sent) {
      each.get();
    }
  }

  @Override
  public Map<String, Double> run(Period period) {
    var ends = topic.consumer.endOffsets(topic.consumer.assignment());
    long measured = 0;
    while (!period.isOver()) {
      var records = topic.consumer.poll(Topic.POLL);
      if (period.contains(System.nanoTime())) {
        measured += records.count();
      }
      // Each partition restarts by itself, because a fetch at the end would wait for new records.
      ends.forEach((partition, end) -> {
        if (topic.consumer.position(partition) >= end) {
          topic.consumer.seek(partition, 0);
        }
      });
    }
    return Map.of("mib_per_s", period.perSecond(measured) * RECORD_BYTES / (1 << 20));
  }

  @Override
  public void close() {
    topic.close();
  }
}
