package dev.funes.chaos.workload;

import dev.funes.chaos.history.KeyedOp.Part;
import dev.funes.chaos.history.KeyedOp.Seen;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.FunesException;
import dev.funes.client.TopicPartition;
import java.util.function.BiConsumer;

/** Reads with the consumer of the Funes client. */
final class NativeKeyedCursor implements KeyedCursor {
  private final Consumer consumer;

  NativeKeyedCursor(KeyedRun run) {
    consumer = Consumer.open(run.nativeConfig().build(), null);
    try {
      consumer.assign(run.plan.parts().stream().map(Part::name).toList());
    } catch (FunesException e) {
      consumer.close();
      throw e;
    }
  }

  @Override
  public void seek(TopicPartition partition, long offset) {
    consumer.seek(partition, offset);
  }

  @Override
  public long position(TopicPartition partition) {
    return consumer.position(partition);
  }

  @Override
  public void poll(BiConsumer<TopicPartition, Seen> each) {
    for (ConsumedRecord record : consumer.poll(POLL)) {
      each.accept(record.topicPartition(), KeyedRecord.of(record.record()).seenAt(record.offset()));
    }
  }

  @Override
  public void close() {
    consumer.close();
  }
}
