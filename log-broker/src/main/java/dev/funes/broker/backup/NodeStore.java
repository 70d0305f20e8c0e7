package dev.funes.broker.backup;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.NodeId;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreSettings;
import org.jspecify.annotations.Nullable;

/** The node's object store, which is opened by the first backup. Thread-safe. */
final class NodeStore implements AutoCloseable {
  private final NodeId self;
  private final @Nullable StoreSettings settings;
  private @Nullable ObjectStore store;

  NodeStore(NodeId self, @Nullable StoreSettings settings) {
    this.self = self;
    this.settings = settings;
  }

  boolean isConfigured() {
    return settings != null;
  }

  /** Throws {@link BrokerException} if the node has no object store. */
  StoreSettings settings() {
    if (settings == null) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "object_store",
              "node %s has no object store; set 'object-store' in the configuration and restart it"
                  .formatted(self)));
    }
    return settings;
  }

  synchronized ObjectStore get() {
    if (store == null) {
      store = settings().open();
    }
    return store;
  }

  @Override
  public synchronized void close() {
    if (store != null) {
      store.close();
    }
  }
}
