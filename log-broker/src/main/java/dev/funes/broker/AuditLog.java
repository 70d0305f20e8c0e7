package dev.funes.broker;

import dev.funes.security.Operation;
import dev.funes.security.Principal;
import dev.funes.security.Resource;

/** Records security events. The methods are thread-safe and never block. Pass them no secret. */
public interface AuditLog {
  /** The log of a node whose security is off. */
  AuditLog NONE =
      new AuditLog() {
        @Override
        public void authenticated(
            BrokerConnection connection, String mechanism, Principal principal) {}

        @Override
        public void rejected(
            BrokerConnection connection, String mechanism, String user, String reason) {}

        @Override
        public void denied(
            RequestContext context, Operation operation, Resource resource, String role) {}

        @Override
        public void adminCall(
            RequestContext context,
            String call,
            Resource resource,
            String detail,
            String result,
            String role) {}
      };

  void authenticated(BrokerConnection connection, String mechanism, Principal principal);

  /**
   * Records a failed authentication.
   *
   * @param user the name that the client claimed; empty if there is none
   */
  void rejected(BrokerConnection connection, String mechanism, String user, String reason);

  /** The role has the rule that denies, and is otherwise empty. */
  void denied(RequestContext context, Operation operation, Resource resource, String role);

  /** Records a denial that no access rule has decided. */
  default void denied(RequestContext context, Operation operation, Resource resource) {
    denied(context, operation, resource, "");
  }

  /**
   * Records an authorized call that changes topics, groups, security settings or the cluster.
   *
   * @param detail what the call asked for, such as the access rule that it adds; may be empty
   * @param result {@code ok}, or the name of an {@link ErrorCode}
   * @param role the role whose rule allowed the call; otherwise empty
   */
  void adminCall(
      RequestContext context,
      String call,
      Resource resource,
      String detail,
      String result,
      String role);
}
