package dev.funes.broker.access;

import dev.funes.broker.BrokerError;
import dev.funes.broker.RequestContext;
import dev.funes.security.SecurityView;
import org.jspecify.annotations.Nullable;

/** The permission of a stream or a group member, which can be revoked later. */
final class RevocablePermit {
  private final RuleAuthorizer authorizer;
  private final RequestContext context;
  private final AccessRequirement requirement;

  /** The rules that last met the requirement. Only the sweeping thread uses it. */
  private @Nullable SecurityView metBy;

  RevocablePermit(
      RuleAuthorizer authorizer, RequestContext context, AccessRequirement requirement) {
    this.authorizer = authorizer;
    this.context = context;
    this.requirement = requirement;
  }

  /** Cheap while the rules do not change. */
  @SuppressWarnings("ReferenceEquality") // Only a change creates a new view.
  boolean isValid() {
    SecurityView current = authorizer.view().security();
    if (authorizer.isRevoked(context.principal())
        || (current != metBy && requirement.missing() != null)) {
      return false;
    }
    metBy = current;
    return true;
  }

  /** Returns and audits the reason why the permit is invalid; null if it is valid. */
  @Nullable BrokerError revocation() {
    return isValid() ? null : authorizer.check(context, requirement);
  }
}
