package dev.funes.kafka.api;

import dev.funes.broker.CommitConnection;
import dev.funes.broker.RequestContext;
import java.util.function.Supplier;

/** A request that is being handled, and its connection. Any thread may call. */
public interface KafkaRequest {
  /** The name under which the listener is configured and advertised. */
  String LISTENER = "kafka";

  /** The name of the address through which the client connected. It learns the same of others. */
  String listener();

  short version();

  /** The id that the client gave itself, as up to 249 printable characters; empty if none. */
  String clientId();

  RequestContext context();

  /** The age of the connection, by which the broker detects late offset commits. */
  CommitConnection commitConnection();

  /** Lets the next request of the connection start. Responses are still sent in order. */
  void proceed();

  /**
   * Like {@link #proceed}, but a request of another API still waits for this one to complete. Call
   * it only from the handler method itself.
   */
  void proceedWithSameApi();

  /** Sends no response to this request, as for a produce with {@code acks=0}. */
  void omitResponse();

  /**
   * Runs the action once the response has been written to the socket, or discarded. Record batches
   * in direct buffers or files are sent without a copy, so they must stay valid until then. Call it
   * at most once, from the handler method itself.
   */
  void afterResponse(Runnable action);

  /** Whether the response may contain {@link FileRecords}. False if the connection is encrypted. */
  boolean canSendFiles();

  /** Closes the connection. */
  void disconnect();

  /** Closes the connection, and logs the reason, which must be printable. */
  void disconnect(String reason);

  /**
   * Returns the connection's state of this type, which is created on first use and closed with the
   * connection. Call it only from the handler method itself.
   */
  <T extends AutoCloseable> T state(Class<T> type, Supplier<T> create);
}
