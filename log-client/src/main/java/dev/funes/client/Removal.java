package dev.funes.client;

import com.google.protobuf.ByteString;
import dev.funes.proto.v1.RemovalServiceGrpc;
import dev.funes.proto.v1.RemoveMessagesRequest;
import dev.funes.proto.v1.RemoveMessagesResponse;
import java.util.Collection;

/**
 * Selects the messages for {@link QueueAdmin#remove} and {@link ExchangeAdmin#remove}. Immutable.
 */
public final class Removal {
  private final RemoveMessagesRequest request;

  private Removal(RemoveMessagesRequest.Builder request) {
    this.request = request.build();
  }

  /** Selects the messages with this key, in all partitions. */
  public static Removal byKey(byte[] key) {
    return new Removal(RemoveMessagesRequest.newBuilder().setKey(ByteString.copyFrom(key)));
  }

  /**
   * Selects by the header {@code funes-message-id}: the id that an AMQP publisher set, or that SQS
   * or SNS returned. It also selects by a deduplication id, such as that of {@link
   * ProducerRecord#withIdempotencyKey}.
   */
  public static Removal byMessageId(String id) {
    return new Removal(RemoveMessagesRequest.newBuilder().setMessageId(id));
  }

  /** Selects the messages that match a filter expression. */
  public static Removal byFilter(String filter) {
    return new Removal(RemoveMessagesRequest.newBuilder().setFilter(filter));
  }

  /** Selects the messages at 1 to 1,000 positions. */
  public static Removal at(Collection<QueuePosition> positions) {
    RemoveMessagesRequest.Builder request = RemoveMessagesRequest.newBuilder();
    request
        .getPositionsBuilder()
        .addAllPositions(positions.stream().map(QueuePosition::toMessage).toList());
    return new Removal(request);
  }

  /** Returns a copy that only reports what it would remove, if the argument is true. */
  public Removal withDryRun(boolean dryRun) {
    return new Removal(request.toBuilder().setDryRun(dryRun));
  }

  RemovalResult fromQueue(UnaryCalls calls, String queue) {
    return run(calls, request.toBuilder().setQueue(queue));
  }

  RemovalResult fromExchange(UnaryCalls calls, String virtualHost, String exchange) {
    return run(calls, request.toBuilder().setVirtualHost(virtualHost).setExchange(exchange));
  }

  /** A repeated request could remove a newer message with the same key, so none is repeated. */
  private static RemovalResult run(UnaryCalls calls, RemoveMessagesRequest.Builder request) {
    RemovalResult result = RemovalResult.EMPTY;
    do {
      RemoveMessagesResponse page;
      try {
        page = calls.callOnce(RemovalServiceGrpc.getRemoveMessagesMethod(), request.build());
      } catch (FunesException e) {
        throw request.getDryRun() || result.removed() == 0 ? e : interrupted(result, e);
      }
      result = result.plus(page.getMatchesList());
      request.setCursor(page.getCursor());
    } while (!request.getCursor().isEmpty());
    return result;
  }

  private static FunesException interrupted(RemovalResult result, FunesException cause) {
    return new FunesException(
        ErrorCode.UNKNOWN_OUTCOME,
        "the removal stopped after %d messages: %s".formatted(result.removed(), cause.getMessage()),
        cause);
  }
}
