package dev.funes.broker.quota;

import dev.funes.security.Quota;
import dev.funes.security.SecurityView;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks each principal's usage on this node, over all its connections and protocols. Limits are
 * read from the current metadata on every use, so a change applies to open connections.
 * Thread-safe.
 */
public final class PrincipalQuotas {
  /** The counters of one principal. The enclosing instance guards the numbers. */
  private final class Usage {
    final ByteAccount produced;
    final ByteAccount fetched;
    int shares;
    int slots;

    Usage(String principal) {
      this.produced = new ByteAccount(() -> quota(principal).produceBytesPerSecond(), nanos);
      this.fetched = new ByteAccount(() -> quota(principal).fetchBytesPerSecond(), nanos);
    }
  }

  /** One connection's use of a principal's quota. */
  final class Share {
    final ConnectionThrottle produce;
    final ConnectionThrottle fetch;
    private final String principal;
    private final Usage usage;
    private volatile boolean hasSlot;

    private Share(String principal, Usage usage) {
      this.principal = principal;
      this.usage = usage;
      this.produce = new ConnectionThrottle(usage.produced, executor, produceThrottledNanos);
      this.fetch = new ConnectionThrottle(usage.fetched, executor, fetchThrottledNanos);
    }

    boolean hasSlot() {
      return hasSlot;
    }

    /** Takes one of the principal's connection slots, unless the share has one or none is free. */
    boolean admit() {
      synchronized (PrincipalQuotas.this) {
        int limit = connectionsMax(principal);
        if (!hasSlot && (limit == 0 || usage.slots < limit)) {
          usage.slots++;
          hasSlot = true;
        }
        return hasSlot;
      }
    }

    /** Call it once. */
    void close() {
      produce.close();
      fetch.close();
      synchronized (PrincipalQuotas.this) {
        usage.shares--;
        usage.slots -= hasSlot ? 1 : 0;
      }
    }
  }

  final LongAdder produceThrottledNanos = new LongAdder();
  final LongAdder fetchThrottledNanos = new LongAdder();

  private final Supplier<SecurityView> views;
  private final Set<String> superUsers;
  private final LongSupplier nanos;
  private final Executor executor;
  private final Map<String, Usage> usages = new HashMap<>();

  /**
   * @param executor resumes the connections that have waited
   */
  public PrincipalQuotas(
      Supplier<SecurityView> views, Set<String> superUsers, LongSupplier nanos, Executor executor) {
    this.views = views;
    this.superUsers = superUsers;
    this.nanos = nanos;
    this.executor = executor;
  }

  synchronized Share open(String principal) {
    Usage usage = usages.computeIfAbsent(principal, Usage::new);
    usage.shares++;
    return new Share(principal, usage);
  }

  /** The default does not apply to super-users, so that it cannot lock out the administrator. */
  int connectionsMax(String principal) {
    return superUsers.contains(principal)
        ? views.get().quotas().getOrDefault(principal, Quota.NONE).connections()
        : quota(principal).connections();
  }

  /** Removes the principals without connections. A debt stays, so reconnecting does not help. */
  synchronized void removeIdle() {
    usages
        .values()
        .removeIf(usage -> usage.shares == 0 && usage.produced.isIdle() && usage.fetched.isIdle());
  }

  synchronized int principalCount() {
    return usages.size();
  }

  private Quota quota(String principal) {
    SecurityView view = views.get();
    return view.quotas().isEmpty() ? Quota.NONE : view.quota(principal);
  }
}
