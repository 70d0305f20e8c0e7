package dev.funes.client;

import dev.funes.record.Header;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Writes the replies of one replier. Not thread-safe. */
final class ReplyWriter {
  private final Producer producer;
  private final ReplyTopics topics;
  private final Set<String> known = new HashSet<>();
  private final List<Sent> inFlight = new ArrayList<>();

  private record Sent(
      Request request, ProducerRecord record, CompletableFuture<RecordPosition> future) {}

  ReplyWriter(Producer producer, ReplyTopics topics) {
    this.producer = producer;
    this.topics = topics;
  }

  /**
   * Sends a reply asynchronously; {@link #flush} waits for it.
   *
   * @throws FunesException INVALID_ARGUMENT if the reply topic is invalid
   */
  void send(Request request, String status, byte @Nullable [] value) {
    ensureTopic(request);
    ProducerRecord record = record(request, status, value);
    inFlight.add(new Sent(request, record, producer.send(record)));
  }

  private void ensureTopic(Request request) {
    if (!known.contains(request.replyTopic())) {
      topics.ensure(request.consumed().topic(), request.replyTopic());
      known.add(request.replyTopic());
    }
  }

  private static ProducerRecord record(Request request, String status, byte @Nullable [] value) {
    List<Header> headers = new ArrayList<>(3);
    headers.add(RequestHeaders.of(RequestHeaders.CORRELATION_ID, request.correlationId()));
    headers.add(RequestHeaders.of(RequestHeaders.REPLY_STATUS, status));
    String replyTo = RequestHeaders.text(request.headers(), RequestHeaders.REPLY_TO);
    if (replyTo != null) {
      headers.add(RequestHeaders.of(RequestHeaders.REPLY_TO, replyTo));
    }
    // ReplySearch relies on this key to find the partition.
    byte[] key = request.correlationId().getBytes(StandardCharsets.UTF_8);
    return new ProducerRecord(request.replyTopic(), null, key, value, headers, ProducerRecord.NOW);
  }

  /**
   * Waits until every reply is acknowledged.
   *
   * @throws FunesException if a reply failed, in which case its request must be handled again
   */
  void flush() {
    List<Sent> waited = List.copyOf(inFlight);
    inFlight.clear();
    for (Sent sent : waited) {
      FunesException failure = failure(sent.future());
      if (failure != null) {
        recover(sent, failure);
      }
    }
  }

  private void recover(Sent sent, FunesException failure) {
    FunesException second =
        switch (failure.code()) {
          // Send an error, so that the requester does not wait for its timeout.
          case RECORD_TOO_LARGE, BATCH_TOO_LARGE -> {
            String message = "the reply is too large: " + failure.getMessage();
            byte[] value = message.getBytes(StandardCharsets.UTF_8);
            FunesException errorReplyFailure =
                failure(producer.send(record(sent.request(), RequestHeaders.ERROR, value)));
            // If the correlation id alone is too large, no reply is possible.
            yield errorReplyFailure != null && errorReplyFailure.code() == failure.code()
                ? null
                : errorReplyFailure;
          }
          case UNKNOWN_TOPIC -> { // The topic has been deleted since the check.
            known.remove(sent.request().replyTopic());
            ensureTopic(sent.request());
            yield failure(producer.send(sent.record()));
          }
          default -> failure;
        };
    if (second != null) {
      throw second.rethrowable();
    }
  }

  private static @Nullable FunesException failure(CompletableFuture<RecordPosition> future) {
    try {
      var unused = future.join();
      return null;
    } catch (CompletionException e) {
      if (e.getCause() instanceof FunesException failure) {
        return failure;
      }
      throw e;
    }
  }
}
