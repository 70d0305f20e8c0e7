package dev.funes.http.transport;

import dev.funes.broker.Listener;
import dev.funes.broker.ListenerContext;
import dev.funes.server.testing.FunesCluster;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** A listener without a port, through which tests get what a node provides to its listeners. */
public final class NodeProbe implements Listener {
  private static final Map<String, ListenerContext> BY_HTTP_ADDRESS = new ConcurrentHashMap<>();

  /** The context of node 1, which must run the HTTP listener. */
  public static ListenerContext of(FunesCluster cluster) {
    return BY_HTTP_ADDRESS.get(cluster.address("http", 1));
  }

  @Override
  public String name() {
    return "probe";
  }

  @Override
  public Optional<Running> start(ListenerContext node) {
    return node.address("http")
        .map(address -> {
          String key = address.advertised().toString();
          BY_HTTP_ADDRESS.put(key, node);
          return new Running() {
            @Override
            public void announceShutdown() {}

            @Override
            public void close() {
              BY_HTTP_ADDRESS.remove(key);
            }
          };
        });
  }
}
