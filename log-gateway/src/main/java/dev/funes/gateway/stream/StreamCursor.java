package dev.funes.gateway.stream;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSession;
import dev.funes.broker.FetchSink;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.ReceivedMessage;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the committed records of a source once each, and those of a partition in order. It fetches
 * one chunk at a time, on demand, and opens another fetch at its positions after a failure or a
 * pause. Confined to its consumer's serial executor.
 */
final class StreamCursor {
  private static final long RETRY_MILLIS = 200;
  private static final int OBJECT_BYTES = 100;

  private final NodeStreams node;
  private final StreamSource source;
  private final Executor executor;
  private final Runnable onProgress;
  private final Consumer<GatewayException> onFailure;

  /** The next offset to return, by partition. The one that was read last comes last. */
  private final SequencedMap<Integer, Long> positions;

  private List<LogRecord> chunk = List.of();
  private int taken;
  private int partition;
  private long chunkEnd;
  private int reservedBytes;
  private @Nullable Fetch fetch;
  private boolean awaitsRetry;

  /**
   * @param onFailure is called if the source cannot be read any more
   */
  StreamCursor(
      NodeStreams node,
      StreamSource source,
      Map<Integer, Long> start,
      Executor executor,
      Runnable onProgress,
      Consumer<GatewayException> onFailure) {
    this.node = node;
    this.source = source;
    this.positions = new LinkedHashMap<>(start);
    this.executor = executor;
    this.onProgress = onProgress;
    this.onFailure = onFailure;
  }

  /** Returns null at the end of the chunk. */
  @Nullable LogRecord next() {
    if (chunk.isEmpty()) {
      return null;
    }
    LogRecord record = chunk.get(taken++);
    if (taken == chunk.size()) {
      discardChunk(chunkEnd);
    }
    return record;
  }

  /** The partition of the last record. */
  int partition() {
    return partition;
  }

  boolean hasReached(Map<Integer, Long> ends) {
    return ends.entrySet().stream()
        .allMatch(end -> positions.getOrDefault(end.getKey(), 0L) >= end.getValue());
  }

  /** Fetches the next chunk, if the last one has ended. */
  void request() {
    if (!chunk.isEmpty() || awaitsRetry) {
      return;
    }
    if (fetch == null) {
      fetch = new Fetch();
      fetch.session.start();
    }
    fetch.request();
  }

  /** Keeps the rest of the chunk for later, if the node has the memory. */
  void hold() {
    if (!chunk.isEmpty() && reservedBytes == 0) {
      int bytes = bytes(chunk, OBJECT_BYTES);
      if (node.waitingBytes.tryAcquire(bytes)) {
        reservedBytes = bytes;
      } else {
        pause();
      }
    }
  }

  /** Releases the fetch and the chunk until the next request. */
  void pause() {
    if (!chunk.isEmpty()) {
      discardChunk(chunk.get(taken).offset());
    }
    if (fetch != null) {
      fetch.session.cancel();
      fetch = null;
    }
  }

  void rewind(ReceivedMessage.Position to) {
    pause();
    positions.merge(to.partition(), to.offset(), Math::min);
  }

  /** Reads new partitions from their beginning. */
  void addPartitions() {
    if (source.partition().isEmpty() && source.partitionCount() > positions.size()) {
      pause();
      source.partitions().forEach(each -> positions.putIfAbsent(each, 0L));
    }
  }

  private void discardChunk(long nextOffset) {
    positions.putLast(partition, nextOffset);
    chunk = List.of();
    taken = 0;
    node.waitingBytes.release(reservedBytes);
    reservedBytes = 0;
  }

  private void handle(FetchResult result) {
    switch (result.content()) {
      case FetchResult.Records(List<LogRecord> records, long next) ->
          accept(result.partition(), records, next);
      case FetchResult.Progress(long next) -> accept(result.partition(), List.of(), next);
      case FetchResult.OutOfRange(long offset) ->
          skip(result.partition(), offset, result.source().logStartOffset());
      case FetchResult.TopicRecreated _ -> failed(BrokerErrors.unknownTopic(result.topic()));
      case FetchResult.Failed(BrokerError error) -> failed(error);
      case FetchResult.EndReached _, FetchResult.Batches _, FetchResult.FileBatches _ ->
          throw new IllegalStateException("expected decoded records without an end");
    }
  }

  private void accept(int from, List<LogRecord> records, long nextOffset) {
    partition = from;
    chunk = records;
    chunkEnd = nextOffset;
    if (records.isEmpty()) {
      discardChunk(nextOffset);
    }
  }

  /**
   * Retention has overtaken the consumer, which continues with the oldest record, as in RabbitMQ.
   */
  private void skip(int from, long offset, long logStartOffset) {
    if (logStartOffset <= offset) {
      retryLater();
      return;
    }
    pause();
    node.skipped.increment((double) (logStartOffset - offset));
    positions.put(from, logStartOffset);
  }

  private void failed(BrokerError error) {
    GatewayException cause = GatewayException.of(error);
    if (cause.kind() == GatewayException.Kind.UNAVAILABLE) {
      retryLater();
    } else {
      onFailure.accept(cause);
    }
  }

  private void retryLater() {
    pause();
    awaitsRetry = true;
    node.timer.after(
        "resume a stream consumer",
        RETRY_MILLIS,
        () ->
            executor.execute(() -> {
              awaitsRetry = false;
              onProgress.run();
            }));
  }

  private static int bytes(List<LogRecord> records, int overheadBytes) {
    long bytes = 0;
    for (LogRecord record : records) {
      bytes += overheadBytes + length(record.key()) + length(record.value());
      for (Header header : record.headers()) {
        bytes += overheadBytes + header.name().length() + length(header.value());
      }
    }
    return Math.clamp(bytes, 0, Integer.MAX_VALUE);
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  /** Moves one result for each request to the executor. */
  private final class Fetch implements FetchSink {
    private final FetchSession session = source.fetch(positions, this);
    private volatile boolean ready;
    private boolean requested;

    void request() {
      if (!requested) {
        requested = true;
        ready = true;
        session.onReady();
      }
    }

    @Override
    public boolean isReady() {
      return ready;
    }

    /** Every listener of the gateway spools its output. */
    @Override
    public boolean isSpooled() {
      return true;
    }

    @Override
    public int send(FetchResult result) {
      ready = false;
      pass(() -> handle(result));
      return result.content() instanceof FetchResult.Records(List<LogRecord> records, _)
          ? bytes(records, 1)
          : 0;
    }

    @Override
    public void complete() {}

    @Override
    public void fail(BrokerError error) {
      pass(() -> failed(error));
    }

    private void pass(Runnable event) {
      executor.execute(() -> {
        if (this.equals(fetch)) {
          requested = false;
          event.run();
          onProgress.run();
        }
      });
    }
  }
}
