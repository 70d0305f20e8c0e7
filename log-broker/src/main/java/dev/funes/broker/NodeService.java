package dev.funes.broker;

import dev.funes.cluster.NodeId;
import java.util.ServiceLoader;

/**
 * A part of a node that runs on top of the {@link Broker} without a port of its own. A node finds
 * its services with {@link ServiceLoader}, starts them before its listeners, and closes them after
 * its listeners.
 */
public interface NodeService {
  /** A service that has started. Listeners find it with {@link ListenerContext#component}. */
  interface Running extends AutoCloseable {
    @Override
    void close();
  }

  /** Returns new instances of the services on the class path. */
  static Iterable<NodeService> installed() {
    return ServiceLoader.load(NodeService.class, NodeService.class.getClassLoader());
  }

  /** Must not wait for the cluster, which may have no leader yet. */
  Running start(ListenerContext context, NodeId self);
}
