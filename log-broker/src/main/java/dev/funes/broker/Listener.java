package dev.funes.broker;

import java.io.IOException;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * Serves one protocol on top of the {@link Broker}. A node finds its listeners with {@link
 * ServiceLoader}.
 */
public interface Listener {
  /** A listener that accepts connections. */
  interface Running extends AutoCloseable {
    /** Tells clients that the node is about to stop, if the protocol can. */
    void announceShutdown();

    /** Closes the port and all connections within a few seconds. */
    @Override
    void close();
  }

  /** Returns new instances of the listeners on the class path. */
  static Iterable<Listener> installed() {
    return ServiceLoader.load(Listener.class, Listener.class.getClassLoader());
  }

  /** The name under which the listener is configured, such as {@code kafka}. */
  String name();

  /**
   * Prepares the listener, and adds its port to the context's {@link PendingPorts}. Returns empty
   * if the node is not configured to run this listener.
   *
   * @throws IOException if the port cannot be bound
   */
  Optional<Running> start(ListenerContext context) throws IOException;

  /**
   * Sends typical requests to a cluster that runs this listener, to train the AOT cache of a
   * distribution. Nodes never call this.
   *
   * @param servers the listener's addresses, separated by commas
   * @param topic an empty topic to write and read
   */
  default void warmUp(String servers, String topic) {}
}
