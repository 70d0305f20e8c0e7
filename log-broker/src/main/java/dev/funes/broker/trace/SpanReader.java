package dev.funes.broker.trace;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSink;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Passes the records of a fetch to a visitor, and keeps none. One thread at a time calls it. */
final class SpanReader implements FetchSink {
  /**
   * What was read.
   *
   * @param rest the offsets that were not reached
   * @param trimmed true if the read ended because the log now starts at {@code rest}
   */
  record Result(Span rest, long records, long bytes, boolean trimmed) {}

  /** So that empty records use up the limit too. */
  private static final int RECORD_OVERHEAD_BYTES = 8;

  private final CompletableFuture<Result> result = new CompletableFuture<>();
  private final Span span;
  private final long bytesMax;
  private final Predicate<LogRecord> visitor;
  private long records;
  private long bytes;

  SpanReader(Span span, long bytesMax, Predicate<LogRecord> visitor) {
    this.span = span;
    this.bytesMax = bytesMax;
    this.visitor = visitor;
  }

  CompletableFuture<Result> result() {
    return result;
  }

  @Override
  public boolean isReady() {
    return !result.isDone();
  }

  /** Returns 0, because the fetch quota applies to what the client receives. */
  @Override
  public int send(FetchResult fetched) {
    switch (fetched.content()) {
      case FetchResult.Records(List<LogRecord> read, long _) -> visit(read);
      case FetchResult.OutOfRange(long offset) -> {
        long start = fetched.source().logStartOffset();
        end(offset < start ? start : span.to(), offset < start);
      }
      case FetchResult.Failed(BrokerError error) -> fail(error);
      case FetchResult.TopicRecreated _ ->
          fail(BrokerErrors.topicRecreated(ErrorCode.UNKNOWN_TOPIC, fetched.topic()));
      case FetchResult.EndReached _,
          FetchResult.Progress _,
          FetchResult.Batches _,
          FetchResult.FileBatches _ -> {}
    }
    return 0;
  }

  @Override
  public void complete() {
    end(span.to(), false);
  }

  @Override
  public void fail(BrokerError error) {
    result.completeExceptionally(new BrokerException(error));
  }

  private void visit(List<LogRecord> read) {
    for (LogRecord record : read) {
      records++;
      bytes += RECORD_OVERHEAD_BYTES + length(record.key()) + length(record.value());
      for (Header header : record.headers()) {
        bytes += header.name().length() + length(header.value());
      }
      if (!visitor.test(record) || bytes >= bytesMax) {
        end(record.offset() + 1, false);
        return;
      }
    }
  }

  private void end(long offset, boolean trimmed) {
    result.complete(new Result(span.startingAt(offset), records, bytes, trimmed));
  }

  static int length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
