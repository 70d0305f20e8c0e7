package dev.funes.gateway.declare;

import dev.funes.broker.ListenerContext;
import dev.funes.broker.NodeService;
import dev.funes.cluster.NodeId;
import dev.funes.gateway.Gateway;

/**
 * Provides the {@link dev.funes.broker.DeclarationApi}. It must be listed after the gateway's
 * service.
 */
public final class DeclarationService implements NodeService {
  @Override
  public Running start(ListenerContext context, NodeId self) {
    return new AdminDeclarations(context.broker(), context.component(Gateway.class));
  }
}
