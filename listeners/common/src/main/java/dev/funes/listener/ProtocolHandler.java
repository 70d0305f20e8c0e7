package dev.funes.listener;

/**
 * Serves the connections that an {@link ConnectionAcceptor} accepts. It is called on their event
 * loops.
 */
public interface ProtocolHandler {
  /**
   * Adds the protocol's handlers to the end of the channel's pipeline. The protocol calls {@link
   * AcceptedClient#admit} before it serves requests, and closes {@link AcceptedClient#connection}
   * at the end.
   */
  void serve(AcceptedClient client);

  /** Ends a plaintext connection to a port that requires TLS. It must serve no request. */
  default void rejectPlaintext(AcceptedClient client) {
    client.close("it sent plaintext, but this port requires TLS");
    client.connection().close();
  }
}
