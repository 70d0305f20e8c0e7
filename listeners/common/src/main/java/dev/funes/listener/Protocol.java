package dev.funes.listener;

/** Serves the connections that an {@link Acceptor} accepts. It is called on their event loops. */
public interface Protocol {
  /**
   * Adds the protocol's handlers to the end of the channel's pipeline. The protocol calls {@link
   * Client#admit} before it serves requests, and closes {@link Client#connection} at the end.
   */
  void serve(Client client);

  /** Ends a plaintext connection to a port that requires TLS. It must serve no request. */
  default void rejectPlaintext(Client client) {
    client.close("it sent plaintext, but this port requires TLS");
    client.connection().close();
  }
}
