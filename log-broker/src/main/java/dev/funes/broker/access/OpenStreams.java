package dev.funes.broker.access;

import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerError;
import dev.funes.broker.RequestContext;
import dev.funes.security.Principal;
import dev.funes.security.SecurityView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Ends the streams and polls whose permission or credential has been revoked. Thread-safe. */
final class OpenStreams {
  private final RuleAuthorizer authorizer;

  // Guarded by this.
  private final Map<Credential, Streams> open = new HashMap<>();
  private Set<Watched> unchecked = new HashSet<>();

  private @Nullable SecurityView checkedRules; // Only the sweeping thread uses it.

  /**
   * @param connection only for a token, which each connection renews by itself
   */
  private record Credential(Principal principal, @Nullable BrokerConnection connection) {
    static Credential of(RequestContext context) {
      Principal principal = context.principal();
      return new Credential(
          principal, principal.kind() == Principal.Kind.TOKEN ? context.connection() : null);
    }
  }

  /** The streams of one credential. */
  private static final class Streams {
    final SequencedSet<Watched> all = LinkedHashSet.newLinkedHashSet(1);
    @Nullable Principal checkedAs;
  }

  private static final class Watched {
    final RequestContext context;
    final Credential credential;
    final RevocablePermit permit;
    final Consumer<BrokerError> end;

    Watched(RequestContext context, RevocablePermit permit, Consumer<BrokerError> end) {
      this.context = context;
      this.credential = Credential.of(context);
      this.permit = permit;
      this.end = end;
    }
  }

  OpenStreams(RuleAuthorizer authorizer) {
    this.authorizer = authorizer;
  }

  /** Calls {@code end} at most once. The caller runs the result when the stream has ended. */
  synchronized Runnable watch(
      RequestContext context, AccessRequirement requirement, Consumer<BrokerError> end) {
    var stream = new Watched(context, new RevocablePermit(authorizer, context, requirement), end);
    open.computeIfAbsent(stream.credential, _ -> new Streams()).all.add(stream);
    unchecked.add(stream);
    return () -> remove(stream);
  }

  void sweep() {
    SecurityView rules = authorizer.view().security();
    for (Watched stream : takeSuspects(rules)) {
      BrokerError revocation = stream.permit.revocation();
      if (revocation != null && remove(stream)) {
        stream.end.accept(revocation);
      }
    }
    checkedRules = rules;
  }

  /** While the rules stay the same, a credential can only become invalid or be renewed. */
  @SuppressWarnings("ReferenceEquality") // Only a change creates a new view or principal.
  private synchronized Set<Watched> takeSuspects(SecurityView rules) {
    Set<Watched> suspects = unchecked;
    unchecked = new HashSet<>();
    for (Streams streams : open.values()) {
      Principal principal = streams.all.getFirst().context.principal();
      if (rules != checkedRules
          || principal != streams.checkedAs
          || authorizer.isRevoked(principal)) {
        suspects.addAll(streams.all);
      }
      streams.checkedAs = principal;
    }
    checkedRules = null; // If this sweep fails, the next one checks every stream.
    return suspects;
  }

  private synchronized boolean remove(Watched stream) {
    unchecked.remove(stream);
    Streams streams = open.get(stream.credential);
    if (streams == null || !streams.all.remove(stream)) {
      return false;
    }
    if (streams.all.isEmpty()) {
      open.remove(stream.credential);
    }
    return true;
  }
}
