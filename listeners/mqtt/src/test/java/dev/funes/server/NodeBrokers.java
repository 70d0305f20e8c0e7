package dev.funes.server;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.security.Principal;

/** Gives tests the broker of a node. */
public final class NodeBrokers {
  private NodeBrokers() {}

  public static Broker of(FunesNode node) {
    return node.broker();
  }

  public static RequestContext unrestricted(Broker broker) {
    return RequestContext.ofClient(Principal.ANONYMOUS, broker.connect("test", ""));
  }
}
