package dev.funes.broker.log;

import dev.funes.broker.AppendRequest;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.CatalogKind;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import dev.funes.record.MessageHeaders;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.node.Replica;
import dev.funes.security.Principal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Removes the header {@code funes-exchange} from what clients write to the topic of an exchange.
 * The header marks a record that the gateway has routed, so a copy that kept it would reach no
 * queue. It also removes the marks of scheduled records, and hides delayed records from topic
 * subscribers. Thread-safe.
 */
final class ExchangeWrites {
  private static final Set<String> MARKS =
      Set.of(MessageHeaders.EXCHANGE, MessageHeaders.SCHEDULED, MessageHeaders.DEFERRED);

  private static final Header DEFERRED = new Header(MessageHeaders.DEFERRED, new byte[0]);

  /** More than the header adds to a record. */
  private static final int DEFERRED_BYTES = 20;

  private ExchangeWrites() {}

  /** Only the node that a client is connected to can tell its appends from the gateway's. */
  static boolean includes(RequestContext context, AppendRequest request, Replica replica) {
    return request.topic().startsWith(ResourceNames.EXCHANGE_PREFIX)
        && !context.fromNode()
        && context.principal().kind() != Principal.Kind.NODE
        && !request.isMirrored()
        && replica.metadata().catalog().get(CatalogKind.EXCHANGE, request.topic()) != null;
  }

  /**
   * Returns a valid batch without the header. Throws {@link BrokerException} if it is too large.
   */
  static ByteBuffer unrouted(ByteBuffer bytes, String topic) {
    boolean defers = ResourceNames.isSubscribed(topic);
    RecordBatch batch = RecordBatch.at(bytes, bytes.position());
    AtomicBoolean marked = new AtomicBoolean();
    batch.forEachWhile(
        RecordBatch.UNCOMPRESSED_BYTES_MAX,
        record -> {
          marked.set(
              record.headers().stream().anyMatch(ExchangeWrites::isMark)
                  || (defers && isDelayed(record)));
          return !marked.get();
        });
    if (!marked.get()) {
      return bytes;
    }
    ByteBuffer rebuilt = withoutMarks(batch, defers);
    if (batch.producerId() < 0) {
      return rebuilt;
    }
    RecordBatch copy = RecordBatch.at(rebuilt, 0);
    return batch.isTransactional()
        ? copy.withTransaction(batch.producerId(), batch.producerEpoch(), batch.baseSequence())
        : copy.withProducer(batch.producerId(), batch.producerEpoch(), batch.baseSequence());
  }

  private static ByteBuffer withoutMarks(RecordBatch batch, boolean defers) {
    // The builder holds the records uncompressed.
    long grownBytes =
        batch.sizeBytes() + (defers ? (long) DEFERRED_BYTES * batch.recordCount() : 0);
    int bytesMax =
        batch.sizeBytes() > RecordBatch.UNSPLIT_BYTES_MAX
            ? (int) Math.min(grownBytes, RecordBatch.BYTES_MAX)
            : RecordBatch.UNSPLIT_BYTES_MAX;
    var builder = new RecordBatchBuilder(batch.compression(), bytesMax);
    batch.forEachWhile(
        RecordBatch.UNCOMPRESSED_BYTES_MAX,
        record ->
            builder.append(
                record.timestampMillis(), record.key(), record.value(), headers(record, defers)));
    if (builder.recordCount() < batch.recordCount()) {
      String message =
          "a batch for an exchange with the header %s may expand to at most %d bytes; remove the header, or turn off compression"
              .formatted(
                  MessageHeaders.EXCHANGE + (defers ? " or " + MessageHeaders.DELIVER_AT : ""),
                  bytesMax);
      throw new BrokerException(
          BrokerErrors.overLimit(ErrorCode.BATCH_TOO_LARGE, "batch", message, bytesMax));
    }
    return builder.build();
  }

  private static List<Header> headers(LogRecord record, boolean defers) {
    List<Header> headers = new ArrayList<>(record.headers());
    headers.removeIf(ExchangeWrites::isMark);
    if (defers && isDelayed(record)) {
      headers.add(DEFERRED);
    }
    return headers;
  }

  private static boolean isDelayed(LogRecord record) {
    return MessageHeaders.value(record.headers(), MessageHeaders.DELIVER_AT) != null;
  }

  private static boolean isMark(Header header) {
    return MARKS.contains(header.name());
  }
}
