package dev.funes.client;

import dev.funes.proto.v1.DeleteSessionRequest;
import dev.funes.proto.v1.ListSessionsRequest;
import dev.funes.proto.v1.SessionServiceGrpc;
import dev.funes.proto.v1.SessionSummary;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lists and deletes the sessions of MQTT clients. Obtain it from {@link Admin#sessions}.
 * Thread-safe.
 */
public final class SessionAdmin {
  private final UnaryCalls calls;

  SessionAdmin(UnaryCalls calls) {
    this.calls = calls;
  }

  /**
   * Returns the sessions of the virtual host {@code /} that have a client id, unsorted. The stream
   * reads them page by page, so consume it before closing the client. Needs DESCRIBE on the
   * cluster.
   */
  public Stream<SessionInfo> list() {
    return list("/");
  }

  /** Like {@link #list()}, for any virtual host. */
  public Stream<SessionInfo> list(String virtualHost) {
    return Stream.iterate(
            page(virtualHost, ""),
            page -> !page.isEmpty(),
            page -> page(virtualHost, page.get(page.size() - 1).getClientId()))
        .flatMap(List::stream)
        .map(SessionInfo::new);
  }

  /**
   * Deletes a session of the virtual host {@code /} with its subscriptions, and closes its
   * connection. Needs ALTER on the cluster.
   *
   * @return false if the session did not exist
   */
  public boolean delete(String clientId) {
    return delete("/", clientId);
  }

  /** Like {@link #delete(String)}, for any virtual host. */
  public boolean delete(String virtualHost, String clientId) {
    var request = DeleteSessionRequest.newBuilder();
    if (virtualHost.equals("/")) {
      request.setClientId(clientId);
    } else {
      request.getHostedBuilder().setVirtualHost(virtualHost).setClientId(clientId);
    }
    var result = calls.executeOnce(SessionServiceGrpc.getDeleteSessionMethod(), request.build());
    if (result.value() == null) {
      throw result.exception();
    }
    return result.value().getDeleted();
  }

  private List<SessionSummary> page(String virtualHost, String after) {
    return calls
        .callSlow(
            SessionServiceGrpc.getListSessionsMethod(),
            ListSessionsRequest.newBuilder()
                .setVirtualHost(virtualHost)
                .setAfterClientId(after)
                .build())
        .getSessionsList();
  }
}
