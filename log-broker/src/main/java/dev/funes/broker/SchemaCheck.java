package dev.funes.broker;

import dev.funes.cluster.Topic;
import dev.funes.record.EncodedPart;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Validates values for topics that have a schema, on its own threads. A rejection is first
 * confirmed against current metadata, and a future fails with UNAVAILABLE if that cannot be read.
 * It does no authorization. Thread-safe.
 */
public interface SchemaCheck {
  /** The field of the LIMIT_EXCEEDED error for a batch whose validation takes too long. */
  String BATCH_FIELD = "batch";

  /** Returns the error for the first invalid record of a well-formed batch. */
  CompletableFuture<Optional<BrokerError>> batch(Topic topic, ByteBuffer batch);

  /** Fails with INVALID_RECORD. The error names no topic, because the publisher may not know it. */
  CompletableFuture<Void> message(Topic topic, @Nullable EncodedPart value);
}
