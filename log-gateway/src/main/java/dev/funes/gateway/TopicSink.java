package dev.funes.gateway;

import java.util.List;
import java.util.concurrent.Executor;

/** The listener's side of a {@link TopicSession}. */
public interface TopicSink {
  /** Runs all other calls of this sink, one at a time. Usually the connection's event loop. */
  Executor executor();

  /** False while the client has not read earlier messages. See {@link TopicSession#resume}. */
  boolean isReady();

  /** Sends messages without blocking. Acknowledge any that cannot be sent to this client. */
  void deliver(List<TopicDelivery> deliveries);

  /** The client may release these deliveries of QoS 2. Repeated when a session is resumed. */
  void release(List<Integer> deliveryIds);

  /** The session is closed: with IN_USE if another connection has taken it over. */
  void fail(GatewayException cause);
}
