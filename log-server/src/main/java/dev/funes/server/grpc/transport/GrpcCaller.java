package dev.funes.server.grpc.transport;

import dev.funes.broker.AuditLog;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.NodeId;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import io.grpc.Channel;
import io.grpc.Context;

/** The authenticated sender of one gRPC call. */
public final class GrpcCaller {
  static final Context.Key<GrpcCaller> CURRENT = Context.key("funes-caller");

  private final RequestContext direct;
  private final RequestContext forwarded;
  private final boolean mayActAsNode;
  private final PeerChannels relays;
  private final AuditLog audit;

  /**
   * @param direct the context of a request that is not marked as forwarded
   * @param mayActAsNode true for a node, and for a plaintext connection where those are accepted
   */
  GrpcCaller(RequestContext direct, boolean mayActAsNode, PeerChannels relays, AuditLog audit) {
    this.direct = direct;
    this.forwarded = new RequestContext(direct.principal(), direct.connection(), true, true);
    this.mayActAsNode = mayActAsNode;
    this.relays = relays;
    this.audit = audit;
  }

  /** The sender of the current call. Valid only on the thread of that call. */
  public static GrpcCaller current() {
    GrpcCaller caller = CURRENT.get();
    if (caller == null) {
      throw new IllegalStateException("expected the context of a call");
    }
    return caller;
  }

  /**
   * Returns the origin of one request of the call.
   *
   * @param isForwarded the request's {@code forwarded} field
   * @throws BrokerException if a client has set it
   */
  public RequestContext context(boolean isForwarded) {
    if (!isForwarded) {
      return direct;
    }
    requireNode("set the field forwarded");
    return forwarded;
  }

  /**
   * Throws {@link BrokerException} if the caller is a client.
   *
   * @param action continues "only a node of this cluster may"
   */
  public void requireNode(String action) {
    if (!mayActAsNode) {
      audit.denied(direct, Operation.CLUSTER_ACTION, Resource.CLUSTER);
      throw new BrokerException(BrokerErrors.nodesOnly(action));
    }
  }

  /**
   * A channel to another node, for streams that are relayed without decoding. That node authorizes
   * them, for this caller's principal and address.
   */
  public Channel relayChannel(NodeId node) {
    return NodeHeaders.relayedFor(
        direct.principal(), direct.connection().host(), relays.channel(node));
  }
}
