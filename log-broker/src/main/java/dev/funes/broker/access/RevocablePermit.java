package dev.funes.broker.access;

import dev.funes.broker.BrokerError;
import dev.funes.broker.RequestContext;
import dev.funes.security.Principal;
import dev.funes.security.SecurityView;
import org.jspecify.annotations.Nullable;

/** The permission of a stream or a group member, which can be revoked later. */
final class RevocablePermit {
  private final RuleAuthorizer authorizer;
  private final RequestContext context;
  private final AccessRequirement requirement;

  // The rules and the token that last met the requirement. Only the sweeping thread uses them.
  private @Nullable SecurityView metBy;
  private @Nullable Principal metAs;

  RevocablePermit(
      RuleAuthorizer authorizer, RequestContext context, AccessRequirement requirement) {
    this.authorizer = authorizer;
    this.context = context;
    this.requirement = requirement;
  }

  /** Cheap until the rules change, or the client renews its token, which may have other groups. */
  @SuppressWarnings("ReferenceEquality") // Only a change creates a new view or principal.
  boolean isValid() {
    SecurityView current = authorizer.view().security();
    Principal principal = context.principal();
    if (authorizer.isRevoked(principal)
        || ((current != metBy || principal != metAs) && requirement.missing() != null)) {
      return false;
    }
    metBy = current;
    metAs = principal;
    return true;
  }

  /** Returns and audits the reason why the permit is invalid; null if it is valid. */
  @Nullable BrokerError revocation() {
    return isValid() ? null : authorizer.check(context, requirement);
  }
}
