package dev.funes.broker;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Opens the ports of all listeners together, once the node is ready. Clients of a port that opened
 * earlier would compete with the rest of the start for CPU, and on a busy machine keep the other
 * ports closed for many seconds. Thread-safe.
 */
public final class PendingPorts {

  /** Binds the addresses of one port. */
  @FunctionalInterface
  public interface Port {
    void open() throws IOException;
  }

  private final List<Port> pending = new ArrayList<>();
  private boolean opened;

  /** Opens the port with the others, or at once if they are open. */
  public synchronized void add(Port port) throws IOException {
    if (opened) {
      port.open();
    } else {
      pending.add(port);
    }
  }

  /** Stops at the first port that cannot be bound. The listeners must then be closed. */
  public synchronized void openAll() throws IOException {
    opened = true;
    for (Port port : pending) {
      port.open();
    }
    pending.clear();
  }
}
