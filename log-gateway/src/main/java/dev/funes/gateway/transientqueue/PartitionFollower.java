package dev.funes.gateway.transientqueue;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.FetchRange;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSession;
import dev.funes.broker.FetchSink;
import dev.funes.broker.FetchSpec;
import dev.funes.broker.Isolation;
import dev.funes.broker.LogApi;
import dev.funes.broker.RequestContext;
import dev.funes.broker.quota.LargeRequests;
import dev.funes.proto.v1.RecordSelector;
import dev.funes.record.LogRecord;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Reads the committed records of a partition in order and once each. When the fetch fails, as it
 * does when a node stops or replicas move, the follower opens another at its position.
 *
 * <p>A range without an end is read from the leader, which has each record first. That fetch is
 * renewed regularly, so it follows leadership and does not stay with a node that hangs. After a
 * failure the local replica, if there is one, serves until the next renewal.
 *
 * <p>The follower and its reader are confined to one thread.
 */
public final class PartitionFollower {
  private static final long RETRY_MILLIS = 100;
  private static final long RENEW_MILLIS = 5_000;

  /** How many results may wait for the thread. */
  private static final int QUEUED_RESULTS_MAX = 2;

  /** Receives what the follower reads. */
  public interface Reader {
    /** All records before {@code nextOffset} have now been passed on. */
    void read(List<LogRecord> records, long nextOffset);

    /** The follower has stopped, because its next record or the topic no longer exists. */
    void lost(BrokerError error);
  }

  private final LogApi log;
  private final RequestContext context;
  private final ScheduledExecutorService thread;
  private final FetchRange range;
  private final int chunkBytesMax;
  private final Reader reader;
  private RecordSelector selector = RecordSelector.getDefaultInstance();
  private long position;
  private @Nullable Fetch fetch;
  private @Nullable Future<?> timer;
  private boolean closed;

  /**
   * @param range ends at {@link FetchRange#NO_END}, or else the reader closes the follower there
   */
  public PartitionFollower(
      LogApi log,
      RequestContext context,
      ScheduledExecutorService thread,
      FetchRange range,
      int chunkBytesMax,
      Reader reader) {
    this.log = log;
    this.context = context;
    this.thread = thread;
    this.range = range;
    this.chunkBytesMax = chunkBytesMax;
    this.reader = reader;
    this.position = range.offset();
  }

  /** Lets the follower skip other records. Call it before {@link #start}. */
  public void select(RecordSelector needed) {
    selector = needed;
  }

  /** The first offset that has not been read. */
  public long position() {
    return position;
  }

  public void start() {
    open(isEndless());
  }

  /** Like {@link #start}, but the local replica serves until the first renewal. */
  public void startLocally() {
    open(false);
  }

  private boolean isEndless() {
    return range.untilOffset() == FetchRange.NO_END;
  }

  private void open(boolean prefersLeader) {
    cancel();
    if (closed) {
      return;
    }
    var rest =
        new FetchRange(
            range.topic(), range.partition(), position, range.untilOffset(), range.topicId());
    var spec =
        new FetchSpec(
            List.of(rest), true, chunkBytesMax, true, "", Isolation.READ_COMMITTED, prefersLeader);
    Fetch opened = new Fetch();
    fetch = opened;
    if (isEndless()) {
      timer = thread.schedule(this::start, RENEW_MILLIS, TimeUnit.MILLISECONDS);
    }
    try {
      FetchSession session = log.openFetch(context, spec.withSelector(selector), opened);
      opened.session = session;
      session.start();
    } catch (RuntimeException e) {
      failed(BrokerErrors.from(e));
    }
  }

  public void close() {
    closed = true;
    cancel();
  }

  private void cancel() {
    if (fetch != null && fetch.session != null) {
      fetch.session.cancel();
    }
    fetch = null;
    if (timer != null) {
      timer.cancel(false);
    }
  }

  private void handle(FetchResult.Content content) {
    switch (content) {
      case FetchResult.Records(List<LogRecord> records, long next) -> advance(records, next);
      case FetchResult.Progress(long next) -> advance(List.of(), next);
      case FetchResult.EndReached(long next) -> advance(List.of(), next);
      case FetchResult.OutOfRange(long offset) ->
          lose(
              BrokerErrors.of(
                  ErrorCode.LIMIT_EXCEEDED,
                  "retention removed offset %d of topic %s before it was read"
                      .formatted(offset, range.topic())));
      case FetchResult.TopicRecreated _ -> lose(BrokerErrors.unknownTopic(range.topic()));
      case FetchResult.Failed(BrokerError error) -> failed(error);
      case FetchResult.Batches _, FetchResult.FileBatches _ ->
          throw new IllegalStateException("expected decoded records");
    }
  }

  private void advance(List<LogRecord> records, long nextOffset) {
    position = nextOffset;
    reader.read(records, nextOffset);
  }

  private void failed(BrokerError error) {
    if (error.code() == ErrorCode.UNKNOWN_TOPIC) {
      lose(error);
    } else {
      cancel();
      timer = thread.schedule(() -> open(false), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void lose(BrokerError error) {
    close();
    reader.lost(error);
  }

  /** Moves the results of one fetch to the follower's thread. */
  private final class Fetch implements FetchSink {
    private final AtomicInteger queued = new AtomicInteger();

    private @Nullable FetchSession session;

    @Override
    public boolean isReady() {
      return queued.get() < QUEUED_RESULTS_MAX;
    }

    /** A follower never waits for a client. */
    @Override
    public boolean isSpooled() {
      return true;
    }

    @Override
    public int send(FetchResult result) {
      int bytes =
          result.content() instanceof FetchResult.Records(List<LogRecord> records, _)
              ? records.stream().mapToInt(TransientQueueRecord::sizeBytes).sum()
              : 0;
      // A large result takes all places.
      pass(result.content(), bytes < LargeRequests.BYTES_MIN ? 1 : QUEUED_RESULTS_MAX);
      return bytes;
    }

    @Override
    public void complete() {}

    @Override
    public void fail(BrokerError error) {
      pass(new FetchResult.Failed(error), 1);
    }

    private void pass(FetchResult.Content content, int places) {
      queued.addAndGet(places);
      thread.execute(() -> {
        if (this.equals(fetch)) {
          handle(content);
        }
        if (queued.getAndAdd(-places) >= QUEUED_RESULTS_MAX && session != null) {
          session.onReady();
        }
      });
    }
  }
}
