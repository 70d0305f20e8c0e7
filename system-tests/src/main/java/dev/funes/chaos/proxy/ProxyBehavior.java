package dev.funes.chaos.proxy;

import com.google.protobuf.Message;

/**
 * Handles the messages that pass through a proxy. This class forwards them unchanged; subclasses
 * inject faults. Must be thread-safe.
 */
public class ProxyBehavior {
  /** One proxied call. Messages sent after it ends are dropped. Thread-safe. */
  public interface Wire {
    void toNode(Message request);

    void toClient(Message response);

    /** Schedules an action, which runs even if the call has ended. */
    void later(long millis, Runnable action);

    /** Sends a Produce request on a separate stream and discards the response. */
    void toNodeApart(Message request);
  }

  /** Handles a client's message. */
  public void request(Wire wire, Message request) {
    wire.toNode(request);
  }

  /** Handles a node's message. */
  public void response(Wire wire, Message response) {
    wire.toClient(response);
  }

  /** Returns the number of injected faults. */
  public long count() {
    return 0;
  }
}
