package dev.funes.gateway.session;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.SessionKeys;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.HostAdmission;
import dev.funes.proto.v1.StoredSession;
import dev.funes.security.Grantee;
import dev.funes.security.Principal;
import java.util.concurrent.CompletableFuture;

/**
 * Decides whether a client may take a stored session. A session belongs to its user for as long as
 * that user could connect. An anonymous one passes to the first user, so that it survives turning
 * security on. Thread-safe.
 */
record SessionOwnership(GatewayCaller caller) {
  /** Returns a head that names the client's user as the owner. */
  StoredSession.Builder head() {
    Principal principal = caller.context().principal();
    return StoredSession.newBuilder()
        .setPrincipal(principal.name())
        .addAllTokenGroups(caller.author().getTokenGroupsList())
        .setHasPassword(principal.kind() == Principal.Kind.PASSWORD);
  }

  /** Fails with ACCESS_DENIED if the session belongs to another user. */
  CompletableFuture<Void> require(SessionRows.Stored stored) {
    String owner = stored.head().getPrincipal();
    if (owner.equals(caller.context().principal().name())
        || owner.equals(Principal.ANONYMOUS.name())) {
      return completedFuture(null);
    }
    // This node may not know a new user yet.
    return caller
        .broker()
        .catalog()
        .sync()
        .thenRun(() -> {
          if (canConnect(stored.head())) {
            throw new GatewayException(
                GatewayException.Kind.ACCESS_DENIED,
                "session '%s' belongs to another user"
                    .formatted(GatewayException.shown(SessionKeys.clientId(stored.name()))));
          }
        });
  }

  private boolean canConnect(StoredSession head) {
    String owner = head.getPrincipal();
    boolean isDeleted =
        head.getHasPassword() && !caller.broker().view().security().users().containsKey(owner);
    return !isDeleted
        && HostAdmission.admits(
            caller.broker(), Grantee.of(owner, head.getTokenGroupsList()), caller.virtualHost());
  }
}
