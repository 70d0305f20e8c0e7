package dev.funes.broker.access;

import dev.funes.broker.BrokerError;
import dev.funes.broker.RequestContext;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Ends the streams and polls whose permission or credential has been revoked. Thread-safe. */
final class OpenStreams {
  private final RuleAuthorizer authorizer;
  private final Map<RevocablePermit, Consumer<BrokerError>> open = new ConcurrentHashMap<>();

  OpenStreams(RuleAuthorizer authorizer) {
    this.authorizer = authorizer;
  }

  /** Calls {@code end} at most once. The caller runs the result when the stream has ended. */
  Runnable watch(RequestContext context, AccessRequirement requirement, Consumer<BrokerError> end) {
    RevocablePermit permit = new RevocablePermit(authorizer, context, requirement);
    open.put(permit, end);
    return () -> open.remove(permit);
  }

  void sweep() {
    open.forEach(
        (permit, end) -> {
          BrokerError revocation = permit.revocation();
          if (revocation != null && open.remove(permit) != null) {
            end.accept(revocation);
          }
        });
  }
}
