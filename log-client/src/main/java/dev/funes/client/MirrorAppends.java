package dev.funes.client;

import com.google.protobuf.UnsafeByteOperations;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import dev.funes.record.Filler;
import dev.funes.record.LogRecord;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import io.grpc.StatusRuntimeException;
import java.nio.ByteBuffer;
import java.util.List;

/** Writes a range of offsets to a mirror, one request at a time. Thread-safe; calls block. */
final class MirrorAppends {
  private static final int BATCH_BYTES_MAX = 1_000_000;
  private static final long PAUSE_MILLIS_MIN = 20;
  private static final long PAUSE_MILLIS_MAX = 500;

  private final ClientConfig config;
  private final ProduceRouter router;
  private volatile int batchBytes = BATCH_BYTES_MAX;

  MirrorAppends(ClientConfig config, NodeConnections connections) {
    this.config = config;
    var routes =
        new TopicMetadataCache(TopicLookup.over(connections, config), config.requestTimeout());
    this.router = new ProduceRouter(connections, routes, config.requestTimeout());
  }

  /** See {@link MirrorAdmin#append}. */
  void append(MirrorInfo mirror, int partition, long from, List<LogRecord> records, long to) {
    requireInOrder(from, records, to);
    var unused = router.routes().topic(mirror.topic());
    var builder = new RecordBatchBuilder(config.compression(), RecordBatch.BYTES_MAX);
    int sent = 0;
    for (long end = from; end < to; ) {
      long limit = Math.min(to, end + Filler.MIRRORED_OFFSETS_MAX);
      int count = fill(builder, end, limit, records.subList(sent, records.size()));
      long next = count == 0 ? limit : records.get(sent + count - 1).offset() + 1;
      int uncompressedBytes = builder.estimatedBytes();
      ByteBuffer batch = count == 0 ? Filler.of(0, next - end, -1) : builder.build();
      try {
        send(request(mirror, partition, end, batch).build(), next);
        sent += count;
        end = next;
      } catch (FunesException e) {
        if (e.code() != ErrorCode.BATCH_TOO_LARGE || count < 2) {
          throw e;
        }
        batchBytes = uncompressedBytes / 2;
      }
    }
  }

  long append(MirrorInfo mirror, int partition, long from, DatedBatches dated) {
    List<RecordBatch> batches = dated.batches();
    long to = from + batches.stream().mapToLong(batch -> batch.lastOffsetDelta() + 1L).sum();
    requireInOrder(from, List.of(), to);
    var unused = router.routes().topic(mirror.topic());
    ProduceRequest.Builder request = request(mirror, partition, from, join(batches));
    request
        .getAgesBuilder()
        .addAllAppendMillis(dated.appendMillis())
        .setFullSegments(dated.fullSegments())
        .setRememberIds(dated.remembersIds());
    send(request.build(), to);
    return to;
  }

  private static ByteBuffer join(List<RecordBatch> batches) {
    if (batches.size() == 1) {
      return batches.get(0).bytes();
    }
    ByteBuffer joined =
        ByteBuffer.allocate(batches.stream().mapToInt(RecordBatch::sizeBytes).sum());
    batches.forEach(batch -> joined.put(batch.bytes()));
    return joined.flip();
  }

  private static ProduceRequest.Builder request(
      MirrorInfo mirror, int partition, long from, ByteBuffer batches) {
    return ProduceRequest.newBuilder()
        .setTopic(mirror.topic())
        .setPartition(partition)
        .setMirrorTopicId(mirror.topicId())
        .setExpectedOffset(from)
        .setBatch(UnsafeByteOperations.unsafeWrap(batches));
  }

  /** Adds records below the limit until the batch is full, and returns their number. */
  private int fill(RecordBatchBuilder builder, long base, long limit, List<LogRecord> records) {
    for (LogRecord record : records) {
      long bytes = RecordSize.bytes(record.key(), record.value(), record.headers());
      if (record.offset() >= limit
          || (builder.recordCount() > 0 && builder.estimatedBytes() + bytes > batchBytes)) {
        break;
      }
      if (!builder.appendAt((int) (record.offset() - base), record)) {
        throw new FunesException(
            ErrorCode.RECORD_TOO_LARGE,
            "the record at offset %d has %d bytes; the limit is %d"
                .formatted(record.offset(), bytes, RecordBatch.BYTES_MAX),
            "record",
            RecordBatch.BYTES_MAX,
            null);
      }
    }
    return builder.recordCount();
  }

  /** The expected offset makes a retry safe. */
  private void send(ProduceRequest request, long nextOffset) {
    var partition = new TopicPartition(request.getTopic(), request.getPartition());
    long deadline = System.nanoTime() + config.deliveryTimeout().toNanos();
    boolean maybeWritten = false;
    for (int failures = 1; ; failures++) {
      CallFailure failure;
      try {
        ProduceResponse response = router.send(partition, request, () -> {});
        if (response.hasAppended()) {
          return;
        }
        failure =
            response.hasError()
                ? CallFailure.of(response.getError())
                : CallFailure.lost("the node sent a response without a result");
      } catch (StatusRuntimeException e) {
        failure = ProduceRouter.transportFailure(e);
      }
      if (maybeWritten
          && failure.code() == ErrorCode.OFFSET_CONFLICT
          && failure.limit() == nextOffset) {
        return;
      }
      maybeWritten |= failure.isAmbiguous();
      long pause =
          Math.max(
              failure.retryAfterMillis(),
              Backoff.millis(failures, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX));
      if (!failure.isTransient() || System.nanoTime() - deadline > 0 || !AppendCalls.sleep(pause)) {
        throw failure.exception();
      }
    }
  }

  private static void requireInOrder(long from, List<LogRecord> records, long to) {
    if (from < 0 || to < from || to > MirrorAdmin.OFFSET_MAX) {
      throw AtomicAppend.invalid(
          "offset",
          "the offsets of a mirror must rise from 0 to at most %d, were %d to %d"
              .formatted(MirrorAdmin.OFFSET_MAX, from, to));
    }
    long next = from;
    for (LogRecord record : records) {
      if (record.offset() < next || record.offset() >= to) {
        throw AtomicAppend.invalid(
            "records",
            "expected a record with an offset from %d to %d, was %d"
                .formatted(next, to - 1, record.offset()));
      }

      next = record.offset() + 1;
    }
  }
}
