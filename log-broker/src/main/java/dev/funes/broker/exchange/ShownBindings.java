package dev.funes.broker.exchange;

import dev.funes.broker.Authorizer;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.proto.v1.Subscriber;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.net.URL;

/** Reduces a binding to the fields that a principal may see. */
public final class ShownBindings {
  private ShownBindings() {}

  /** A URL can contain a secret, so it needs the permission that subscribing does. */
  public static boolean isVisible(Authorizer authorizer, RequestContext context, Binding binding) {
    String name = binding.getResource();
    return switch (binding.getDestinationType()) {
      case URL -> authorizer.allows(context, Operation.READ, Resource.topic(name));
      case EXCHANGE -> authorizer.allows(context, Operation.DESCRIBE, Resource.topic(name));
      case QUEUE, EXCLUSIVE_QUEUE, DESTINATION_TYPE_UNSPECIFIED, UNRECOGNIZED ->
          authorizer.allows(context, Operation.DESCRIBE, Resource.group(name));
    };
  }

  /** The settings of a subscriber become arguments. Its token is left out. */
  public static Binding of(StoredBinding stored) {
    if (!stored.hasSubscriber()) {
      return stored.getBinding();
    }
    Subscriber subscriber = stored.getSubscriber();
    Binding.Builder shown =
        stored.getBinding().toBuilder()
            .putArguments("subscription", subscriber.getId())
            .putArguments("delivery", subscriber.getRaw() ? "raw" : "envelope");
    if (!subscriber.getFilterPolicy().isEmpty()) {
      shown.putArguments(
          subscriber.getFiltersBody() ? "body-filter" : "attribute-filter",
          subscriber.getFilterPolicy());
    }
    if (subscriber.getPending()) {
      shown.putArguments("status", "pending");
    }
    return shown.build();
  }
}
