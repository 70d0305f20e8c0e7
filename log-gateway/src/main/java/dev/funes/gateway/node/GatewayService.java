package dev.funes.gateway.node;

import dev.funes.broker.ListenerContext;
import dev.funes.broker.NodeService;
import dev.funes.cluster.NodeId;

/** Starts the gateway on every node, whether or not the node has a port for its protocols. */
public final class GatewayService implements NodeService {
  @Override
  public Running start(ListenerContext context, NodeId self) {
    return new NodeGateway(context, self);
  }
}
