package dev.funes.kafka.api;

import dev.funes.broker.FetchResult;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/** Batches of a Fetch response that the connection sends straight from their segment file. */
public record FileRecords(FetchResult.FileBatches batches) implements BaseRecords {
  @Override
  public int sizeInBytes() {
    return batches.sizeBytes();
  }

  @Override
  public RecordsSend<? extends BaseRecords> toSend() {
    throw new UnsupportedOperationException("only Kafka's own network layer calls this");
  }
}
