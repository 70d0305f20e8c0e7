package dev.funes.broker.access;

import dev.funes.broker.RequestContext;
import dev.funes.broker.group.coordinator.TopicVisibility;
import dev.funes.security.Grantee;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Knows the principal of each group member that has contacted this node, and removes the members
 * whose permission or credential has been revoked. Thread-safe.
 */
final class MemberPrincipals implements TopicVisibility {
  /** Lets a member return with a new token or password without a rebalance. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final AccessGuard guard;
  private final Map<Key, Entry> entries = new ConcurrentHashMap<>();

  private record Key(String group, String memberId) {}

  /**
   * What is known about a member.
   *
   * @param topics the permissions that its subscription needs
   * @param sessionMillis how long the coordinator keeps the member without a request
   * @param remove removes the member from its group, if this node coordinates the group
   */
  record Membership(
      RequestContext context,
      List<RequiredPermission> topics,
      long sessionMillis,
      Runnable remove) {}

  /** Equal for equal rights, so that the coordinator can share the matches of a pattern. */
  private record Viewer(RuleAuthorizer authorizer, Grantee grantee, String host)
      implements Predicate<String> {
    @Override
    public boolean test(String topic) {
      return authorizer.explain(grantee, host, Operation.DESCRIBE, Resource.topic(topic)).allowed();
    }
  }

  private final class Entry {
    private final Membership membership;
    private final RevocablePermit permit;
    private volatile long heardNanos = System.nanoTime();
    private long validNanos = heardNanos; // Only the sweeping thread uses it.

    Entry(String group, Membership membership) {
      RequestContext context = membership.context();
      List<RequiredPermission> needs =
          RequiredPermission.onGroup(Operation.READ, group).and(membership.topics());
      this.membership = membership;
      this.permit = new RevocablePermit(guard.authorizer(), context, guard.all(context, needs));
    }

    Predicate<String> viewer() {
      RequestContext context = membership.context();
      return RuleAuthorizer.isTrusted(context)
          ? EVERY_TOPIC
          : new Viewer(
              guard.authorizer(), RuleAuthorizer.grantee(context), context.connection().host());
    }
  }

  MemberPrincipals(AccessGuard guard) {
    this.guard = guard;
  }

  /** Records an accepted request. Returns true if the member may now see other topics. */
  boolean put(String group, String memberId, Membership membership) {
    Entry entry = new Entry(group, membership);
    Entry previous = entries.put(new Key(group, memberId), entry);
    return previous == null || !previous.viewer().equals(entry.viewer());
  }

  @Nullable Membership get(String group, String memberId) {
    Entry entry = entries.get(new Key(group, memberId));
    return entry == null ? null : entry.membership;
  }

  void heardFrom(String group, String memberId) {
    Entry entry = entries.get(new Key(group, memberId));
    if (entry != null) {
      entry.heardNanos = System.nanoTime();
    }
  }

  void forget(String group, String memberId) {
    entries.remove(new Key(group, memberId));
  }

  @Override
  public @Nullable Predicate<String> of(String group, String memberId) {
    Entry entry = entries.get(new Key(group, memberId));
    return entry == null ? null : entry.viewer();
  }

  void sweep() {
    long now = System.nanoTime();
    entries.forEach((key, entry) -> {
      // Twice the session timeout, because the coordinator's clock stops during a pause.
      if (TimeUnit.NANOSECONDS.toMillis(now - entry.heardNanos)
          > 2 * entry.membership.sessionMillis()) {
        entries.remove(key, entry);
      } else if (entry.permit.isValid()) {
        entry.validNanos = now;
      } else if (now - entry.validNanos > GRACE_NANOS && entries.remove(key, entry)) {
        entry.membership.remove().run();
      }
    });
  }
}
