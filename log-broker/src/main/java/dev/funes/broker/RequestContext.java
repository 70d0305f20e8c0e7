package dev.funes.broker;

import dev.funes.broker.quota.ConnectionThrottle;
import dev.funes.security.Principal;

/**
 * The origin of a request.
 *
 * @param principal the client's identity, also if another node forwarded the request
 * @param forwarded true if the request must not be forwarded again
 * @param fromNode true if another node sent the request, and has therefore authorized it
 * @param grant counts only on this node
 */
public record RequestContext(
    Principal principal,
    BrokerConnection connection,
    boolean forwarded,
    boolean fromNode,
    Grant grant) {

  public RequestContext(
      Principal principal, BrokerConnection connection, boolean forwarded, boolean fromNode) {
    this(principal, connection, forwarded, fromNode, Grant.NONE);
  }

  /** A request that a client sent to this node. */
  public static RequestContext ofClient(Principal principal, BrokerConnection connection) {
    return new RequestContext(principal, connection, false, false);
  }

  /** Follows the renewal of a token, because a consumer keeps its context while it runs. */
  @Override
  public Principal principal() {
    return principal.kind() == Principal.Kind.TOKEN
        ? connection.identity().current(principal)
        : principal;
  }

  /** The same origin, for a request that this node must serve itself or reject. */
  public RequestContext withoutForwarding() {
    return new RequestContext(principal, connection, true, fromNode, grant);
  }

  public RequestContext withGrant(Grant replacement) {
    return new RequestContext(principal, connection, forwarded, fromNode, replacement);
  }

  /** The quota for appends. Only the node that the client is connected to counts them. */
  public ConnectionThrottle produceThrottle() {
    return fromNode ? ConnectionThrottle.NONE : connection.quota().produceThrottle(principal);
  }

  /** The quota for fetches. Only the node that the client is connected to counts them. */
  public ConnectionThrottle fetchThrottle() {
    return fromNode ? ConnectionThrottle.NONE : connection.quota().fetchThrottle(principal);
  }

  /** Sends requests to other nodes on behalf of the principal. */
  public PeerClient peers() {
    return principal.isUnrestricted()
        ? connection.peers()
        : connection.peers().onBehalfOf(principal());
  }
}
