package dev.funes.client;

import dev.funes.proto.v1.SendBackRequest;
import java.util.Collection;

/** The forwarded dead letters that {@link QueueAdmin#sendBack} moves. Immutable. */
public final class SendBack {
  final SendBackRequest request;

  private SendBack(SendBackRequest.Builder request) {
    this.request = request.build();
  }

  /** Selects all dead letters that wait in this queue. */
  public static SendBack from(String queue) {
    return new SendBack(SendBackRequest.newBuilder().setQueue(queue));
  }

  /** Returns a copy that selects only those that died in this queue. */
  public SendBack withSource(String queue) {
    if (queue.isEmpty()) {
      throw new IllegalArgumentException("source must not be empty");
    }
    return new SendBack(request.toBuilder().setSource(queue));
  }

  /** Returns a copy that selects only those that wait at these 1 to 1,000 positions. */
  public SendBack withPositions(Collection<QueuePosition> positions) {
    if (positions.isEmpty()) {
      throw new IllegalArgumentException("positions must not be empty");
    }
    return new SendBack(
        request.toBuilder()
            .clearPositions()
            .addAllPositions(positions.stream().map(QueuePosition::toMessage).toList()));
  }

  /**
   * Returns a copy that may append to a topic that is not the source's alone, whose other readers
   * then get the message again.
   */
  public SendBack withSharedTopicAllowed(boolean allowed) {
    return new SendBack(request.toBuilder().setAllowSharedTopic(allowed));
  }
}
