package dev.funes.client;

import dev.funes.record.Header;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes requests to a topic and waits for the replies on a reply topic. Requests and replies are
 * ordinary durable records, so they survive a restart of either side, and a late reply can still be
 * retrieved. See docs/guide/request-reply.md.
 *
 * <p>Thread-safe; share one requester across an application. Any number of requesters can use the
 * same topics.
 */
public final class Requester implements AutoCloseable {
  // The wait for unacknowledged requests. It is short, because no caller awaits their replies.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final ClientConfig config;
  private final WaitListener waits;
  private final String id = CorrelationIds.create();
  private final Producer producer;
  private final Admin admin;
  private final ReplyTopics replyTopics;
  private final Map<String, ReplyReader> readers = new HashMap<>(); // guarded by itself
  private final ScheduledThreadPoolExecutor clock =
      new ScheduledThreadPoolExecutor(1, ClientThreads.platform("funes-request-timeouts"));
  private volatile boolean closed;

  private Requester(ClientConfig config, WaitListener waits) {
    // If retention overtakes a reader, continue at the oldest retained reply.
    this.config = config.withOffsetReset(OffsetReset.START);
    this.waits = waits;
    this.producer = Producer.open(config, waits);
    this.admin = Admin.open(config, waits);
    this.replyTopics = new ReplyTopics(admin);
    clock.setRemoveOnCancelPolicy(true);
  }

  /** Creates a requester. It connects on the first request. */
  public static Requester open(ClientConfig config) {
    return open(config, WaitListener.NONE);
  }

  /** Like {@link #open(ClientConfig)}, and reports what the requester is waiting for. */
  public static Requester open(ClientConfig config, WaitListener waits) {
    return new Requester(config, waits);
  }

  /** Returns the id that this requester sends in the {@link RequestHeaders#REPLY_TO} header. */
  public String id() {
    return id;
  }

  /**
   * Returns a new, unique correlation id. To know a request's id before sending it, pass this value
   * in the {@link RequestHeaders#CORRELATION_ID} header.
   */
  public static String newCorrelationId() {
    return CorrelationIds.create();
  }

  /**
   * Sends a request and returns a future for its first reply. Later replies are ignored.
   *
   * <p>The {@link RequestHeaders#CORRELATION_ID} and {@link RequestHeaders#REPLY_TOPIC} headers are
   * added unless the caller supplies them. The first request for a reply topic blocks until the
   * requester is reading that topic, and creates the topic if necessary. This method also blocks in
   * the same cases as {@link Producer#send}.
   *
   * <p>The reply can be an error reply; see {@link Reply#isError}. The future fails with a {@link
   * RequestTimeoutException} if no reply arrives in time, with LIMIT_EXCEEDED if 100,000 requests
   * are already waiting on the reply topic, or with another {@link FunesException}. Dependent
   * actions run on the requester's threads and must not block.
   *
   * @param key selects the request's partition; if null, the producer chooses
   * @param timeout how long to wait for the reply, measured from this call
   */
  public CompletableFuture<Reply> request(
      String topic,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers,
      Duration timeout) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    String givenId = RequestHeaders.text(headers, RequestHeaders.CORRELATION_ID);
    String correlationId = givenId == null ? CorrelationIds.create() : givenId;
    String givenTopic = RequestHeaders.text(headers, RequestHeaders.REPLY_TOPIC);
    String replyTopic = givenTopic == null ? RequestHeaders.defaultReplyTopic(topic) : givenTopic;
    List<Header> all = new ArrayList<>(headers.size() + 3);
    headers.stream().filter(header -> !RequestHeaders.isProtocolHeader(header)).forEach(all::add);
    all.add(RequestHeaders.of(RequestHeaders.CORRELATION_ID, correlationId));
    all.add(RequestHeaders.of(RequestHeaders.REPLY_TOPIC, replyTopic));
    all.add(RequestHeaders.of(RequestHeaders.REPLY_TO, id));
    try {
      CompletableFuture<Reply> reply = reader(topic, replyTopic).await(correlationId);
      OpenRequest open = new OpenRequest(topic, correlationId, timeout, reply);
      open.timeOutAt(deadlineNanos);
      open.follow(
          producer.send(new ProducerRecord(topic, null, key, value, all, ProducerRecord.NOW)));
      return reply;
    } catch (FunesException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Calls {@link #request(String, byte[], byte[], List, Duration)} without headers. */
  public CompletableFuture<Reply> request(
      String topic, byte @Nullable [] key, byte @Nullable [] value, Duration timeout) {
    return request(topic, key, value, List.of(), timeout);
  }

  /**
   * Searches the default reply topic for the reply to an earlier request from any requester. Blocks
   * while it scans that topic.
   *
   * @param topic the request topic
   * @return the first reply, or empty if there is none yet
   * @throws FunesException UNKNOWN_TOPIC
   */
  public Optional<Reply> find(String topic, String correlationId) {
    return find(topic, correlationId, new CompletableFuture<>());
  }

  private Optional<Reply> find(String topic, String correlationId, CompletableFuture<Reply> found) {
    String replyTopic = RequestHeaders.defaultReplyTopic(topic);
    var unused = admin.topic(topic);
    return replyTopics.exists(replyTopic)
        ? new ReplySearch(config, waits)
            .find(replyTopic, correlationId, () -> closed || found.isDone())
        : Optional.empty();
  }

  /**
   * Returns a future for the reply to an earlier request from any requester. It completes with a
   * reply that is already in the default reply topic, or with the next one to arrive. Only the
   * first call for a topic blocks. The future fails in the same ways as that of {@link #request}.
   *
   * @param topic the request topic
   */
  public CompletableFuture<Reply> await(String topic, String correlationId, Duration timeout) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    String replyTopic = RequestHeaders.defaultReplyTopic(topic);
    try {
      CompletableFuture<Reply> reply = reader(topic, replyTopic).await(correlationId);
      new OpenRequest(topic, correlationId, timeout, reply).timeOutAt(deadlineNanos);
      ClientThreads.lightweight("funes-reply-search")
          .newThread(() -> {
            try {
              find(topic, correlationId, reply).ifPresent(reply::complete);
            } catch (FunesException e) {
              reply.completeExceptionally(e);
            }
          })
          .start();
      return reply;
    } catch (FunesException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private ReplyReader reader(String topic, String replyTopic) {
    synchronized (readers) {
      if (closed) {
        throw new FunesException(ErrorCode.CLOSED, "the requester was closed");
      }
      ReplyReader reader = readers.get(replyTopic);
      if (reader == null || !reader.isOpen()) {
        replyTopics.ensure(topic, replyTopic);
        reader = ReplyReader.start(config, admin, replyTopic, waits);
        readers.put(replyTopic, reader);
      }
      return reader;
    }
  }

  /**
   * Closes the requester. Pending futures fail with CLOSED. A request that is not acknowledged
   * within one second may not be written.
   */
  @Override
  public void close() {
    List<ReplyReader> open;
    synchronized (readers) {
      closed = true;
      open = List.copyOf(readers.values());
      readers.clear();
    }
    open.forEach(ReplyReader::close);
    clock.shutdownNow();
    producer.close(CLOSE_TIMEOUT);
    admin.close();
  }

  /** A request that is waiting for its reply. */
  private final class OpenRequest {
    private final String topic;
    private final String correlationId;
    private final Duration timeout;
    private final CompletableFuture<Reply> reply;
    private volatile @Nullable RecordPosition stored;
    private volatile boolean sent;

    OpenRequest(
        String topic, String correlationId, Duration timeout, CompletableFuture<Reply> reply) {
      this.topic = topic;
      this.correlationId = correlationId;
      this.timeout = timeout;
      this.reply = reply;
    }

    void follow(CompletableFuture<RecordPosition> written) {
      sent = true;
      var unused =
          written.whenComplete((position, failure) -> {
            if (failure == null) {
              stored = position;
            } else if (!(failure instanceof FunesException unknown
                && unknown.code() == ErrorCode.UNKNOWN_OUTCOME)) {
              reply.completeExceptionally(failure);
            } // Otherwise it may have been written, and can still get a reply.
          });
    }

    void timeOutAt(long deadlineNanos) {
      ScheduledFuture<?> timer;
      try {
        timer =
            clock.schedule(
                () -> {
                  reply.completeExceptionally(
                      new RequestTimeoutException(correlationId, stored, describe()));
                },
                deadlineNanos - System.nanoTime(),
                TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        throw new FunesException(ErrorCode.CLOSED, "the requester was closed", e);
      }
      var unused = reply.whenComplete((result, failure) -> timer.cancel(false));
    }

    private String describe() {
      RecordPosition position = stored;
      String known =
          position != null
              ? "the request is stored at %s/%d@%d"
                  .formatted(position.topic(), position.partition(), position.offset())
              : sent
                  ? "the request may or may not have been written to " + topic
                  : "the position of the request is unknown";
      return "no reply to %s within %d ms; %s, and a late reply can still be retrieved"
          .formatted(correlationId, timeout.toMillis(), known);
    }
  }
}
