package dev.funes.cli.perf;

import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A paced producer that measures latency up to the acknowledgement. */
final class ProduceWorker implements PerfWorker {
  static final Duration CLOSE_MAX = Duration.ofMillis(500);

  private final Producer producer;
  private final String topic;
  private final PayloadGenerator payload;
  private final KeyGenerator keys;
  private final Function<PerfPhase, SendPacer> pacers;

  ProduceWorker(
      Producer producer,
      String topic,
      PayloadGenerator payload,
      KeyGenerator keys,
      Function<PerfPhase, SendPacer> pacers) {
    this.producer = producer;
    this.topic = topic;
    this.payload = payload;
    this.keys = keys;
    this.pacers = pacers;
  }

  @Override
  public void run(PerfPhase phase) {
    WorkerRecorder recorder = phase.recording().recorder();
    SendPacer pacer = pacers.apply(phase);
    while (pacer.next()) {
      byte[] key = keys.next();
      byte[] value = payload.next();
      producer.send(
          ProducerRecord.of(topic, key, value),
          recorder.acknowledgement(pacer.dueNanos(), length(key) + value.length));
    }
    producer.flush();
    phase.recording().notSent(pacer.missed());
  }

  static int length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  @Override
  public void close() {
    producer.close(CLOSE_MAX);
  }
}
