package dev.funes.broker;

/**
 * The origin of a request.
 *
 * @param principal the identity of the client
 * @param forwarded true if another node forwarded the request, so it must not be forwarded again
 */
public record RequestContext(String principal, Connection connection, boolean forwarded) {
  /** The principal of a client that has not authenticated. */
  public static final String ANONYMOUS = "anonymous";

  /** The same origin, for a request that this node must serve itself or reject. */
  public RequestContext withoutForwarding() {
    return new RequestContext(principal, connection, true);
  }

  public PeerClient peers() {
    return connection.peers();
  }
}
