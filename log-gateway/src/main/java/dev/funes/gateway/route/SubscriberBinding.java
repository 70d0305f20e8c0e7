package dev.funes.gateway.route;

import dev.funes.gateway.FilterPolicy;
import dev.funes.gateway.FilterWork;
import dev.funes.gateway.Notification;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.proto.v1.Subscriber;
import org.jspecify.annotations.Nullable;

/**
 * The binding of a subscriber, with its parsed filter policy.
 *
 * @param entryId the id of the binding in the catalog
 */
public record SubscriberBinding(long entryId, StoredBinding stored, @Nullable FilterPolicy policy) {
  // Written out because javac drops @Nullable from the implicit constructor.
  public SubscriberBinding(long entryId, StoredBinding stored, @Nullable FilterPolicy policy) {
    this.entryId = entryId;
    this.stored = stored;
    this.policy = policy;
  }

  /** Throws INVALID if the subscriber's policy is. Returns null if it has none. */
  public static @Nullable FilterPolicy policyOf(Subscriber subscriber) {
    return subscriber.getFilterPolicy().isEmpty()
        ? null
        : FilterPolicy.parse(subscriber.getFilterPolicy(), subscriber.getFiltersBody());
  }

  public Subscriber subscriber() {
    return stored.getSubscriber();
  }

  /** Throws LIMIT if the policy takes too much work. */
  public boolean selects(Notification notification, FilterWork work) {
    return policy == null || policy.matches(notification.filtered(subscriber()), work);
  }
}
