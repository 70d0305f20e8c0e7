package dev.funes.gateway;

import dev.funes.broker.Broker;
import dev.funes.broker.Listener;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import dev.funes.security.Principal;
import dev.funes.server.FunesNode;
import dev.funes.server.testing.FunesCluster;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A listener without a port, which gives tests what a node gives its listeners. */
public final class NodeContexts implements Listener {
  private static final Set<ListenerContext> RUNNING = ConcurrentHashMap.newKeySet();

  /** Returns the context of a running node. */
  public static ListenerContext of(FunesCluster cluster, int node) {
    return of(cluster.node(node));
  }

  public static ListenerContext of(FunesNode node) {
    Object replica = node.replica();
    return RUNNING.stream()
        .filter(context -> context.components().contains(replica))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the context of a new connection to which no access rule applies. */
  public static RequestContext anonymous(Broker broker) {
    return RequestContext.ofClient(Principal.ANONYMOUS, broker.connect("test", ""));
  }

  @Override
  public String name() {
    return "test";
  }

  @Override
  public Optional<Running> start(ListenerContext context) {
    RUNNING.add(context);
    return Optional.of(
        new Running() {
          @Override
          public void announceShutdown() {}

          @Override
          public void close() {
            RUNNING.remove(context);
          }
        });
  }
}
