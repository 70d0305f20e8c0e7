package dev.funes.cli.perf;

import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import java.util.List;
import java.util.function.Function;

/** A producer that adds a {@link TimingHeader} to each record. Receivers measure the latency. */
final class SendWorker implements PerfWorker {
  private final Producer producer;
  private final String topic;
  private final PayloadGenerator payload;
  private final KeyGenerator keys;
  private final Function<PerfPhase, SendPacer> pacers;
  private final Function<PerfPhase, EndToEndProgress> progressByPhase;
  private final boolean oneAtATime;

  SendWorker(
      Producer producer,
      String topic,
      PayloadGenerator payload,
      KeyGenerator keys,
      Function<PerfPhase, SendPacer> pacers,
      Function<PerfPhase, EndToEndProgress> progressByPhase,
      boolean oneAtATime) {
    this.producer = producer;
    this.topic = topic;
    this.payload = payload;
    this.keys = keys;
    this.pacers = pacers;
    this.progressByPhase = progressByPhase;
    this.oneAtATime = oneAtATime;
  }

  @Override
  public void run(PerfPhase phase) {
    EndToEndProgress progress = progressByPhase.apply(phase);
    try {
      send(phase, progress);
      producer.flush();
    } finally {
      progress.senderDone(phase.clock().nanoTime());
    }
  }

  private void send(PerfPhase phase, EndToEndProgress progress) {
    WorkerRecorder recorder = phase.recording().recorder();
    SendPacer pacer = pacers.apply(phase);
    while (pacer.next()) {
      byte[] key = keys.next();
      byte[] value = payload.next();
      producer.send(
          new ProducerRecord(
              topic,
              null,
              key,
              value,
              List.of(TimingHeader.of(phase, pacer.dueNanos())),
              ProducerRecord.NOW),
          (position, failure) -> {
            if (failure != null) {
              recorder.failed(failure, 1);
            }
            progress.sent(failure);
          });
      if (oneAtATime) {
        progress.awaitTurn(phase);
      }
    }
    phase.recording().notSent(pacer.missed());
  }

  @Override
  public void close() {
    producer.close(ProduceWorker.CLOSE_MAX);
  }
}
