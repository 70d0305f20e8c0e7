package dev.funes.gateway.route;

import dev.funes.broker.InternalNames;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.CatalogKind;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.Message;
import dev.funes.gateway.Notification;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.policy.FilterWork;
import dev.funes.gateway.tap.TapAddress;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.ExchangeType;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.proto.v1.StoredTap;
import dev.funes.proto.v1.Subscriber;
import java.net.URL;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Follows bindings and alternate exchanges to the queues of a message. Thread-safe. */
public final class Router {
  /** Longer than any binding key. Only the key of a record from another protocol can exceed it. */
  private static final int MATCHED_KEY_LENGTH_MAX = 1_024;

  private final Routes routes;
  private final InstantSource clock;

  public Router(Routes routes, InstantSource clock) {
    this.routes = routes;
    this.clock = clock;
  }

  /** Throws INVALID if a binding from an exchange of this type cannot have the arguments. */
  public static void validate(ExchangeType type, Map<String, String> arguments) {
    String mode = arguments.get(HeadersMatcher.MODE);
    if (type == ExchangeType.EXCHANGE_TYPE_HEADERS
        && mode != null
        && !HeadersMatcher.MODES.contains(mode)) {
      throw new GatewayException(
          GatewayException.Kind.INVALID,
          "x-match must be one of %s, was '%s'"
              .formatted(String.join(", ", HeadersMatcher.MODES), GatewayException.shown(mode)));
    }
  }

  /** Visits each exchange once, so cycles end. An exchange that does not exist routes nothing. */
  public Targets route(String virtualHost, Message message, List<String> keys) {
    String exchange = message.exchange();
    String firstTopic = ResourceNames.exchangeTopic(virtualHost, exchange);
    Routes.Source first = routes.source(firstTopic);
    Targets targets = new Targets(first == null ? "" : InternalNames.router(first.id()));
    if (exchange.isEmpty()) {
      routeByName(virtualHost, keys, targets);
      return targets;
    }
    List<String> matched =
        keys.stream()
            .map(key -> key.substring(0, Math.min(key.length(), MATCHED_KEY_LENGTH_MAX)))
            .toList();
    Set<String> visited = new HashSet<>();
    Deque<String> topics = new ArrayDeque<>();
    topics.add(firstTopic);
    while (!topics.isEmpty()) {
      String topic = topics.remove();
      Routes.Source source = visited.add(topic) ? routes.source(topic) : null;
      if (source == null) {
        continue;
      }
      boolean isFirst = visited.size() == 1;
      if (isFirst) {
        targets.setOrdered(source.exchange().getOrdered());
        targets.setHasReaders(exchange.equals(TopicSession.EXCHANGE));
      }
      boolean notified = notifySubscribers(source, message, isFirst, targets);
      List<StoredBinding> bindings = new ArrayList<>();
      source.matcher().match(matched, message.headers(), bindings::add);
      bindings.forEach(binding -> follow(binding.getBinding(), targets, topics));
      if (bindings.isEmpty() && !notified && source.exchange().hasAlternateExchange()) {
        String alternate = source.exchange().getAlternateExchange();
        if (alternate.isEmpty()) {
          routeByName(virtualHost, matched, targets);
        } else {
          topics.add(ResourceNames.exchangeTopic(virtualHost, alternate));
        }
      }
    }
    return targets;
  }

  /** URLs read the exchange's topic, which has only what was published to this exchange itself. */
  private boolean notifySubscribers(
      Routes.Source source, Message message, boolean isInTopic, Targets targets) {
    if (source.subscribers().isEmpty()) {
      return false;
    }
    Notification notification = routes.format().read(source.exchange(), message, clock.millis());
    FilterWork work = new FilterWork();
    boolean isExhausted = false;
    boolean selected = false;
    for (Subscribed each : source.subscribers().values()) {
      Subscriber subscriber = each.subscriber();
      if (subscriber.hasUrl() && (!isInTopic || subscriber.getPending())) {
        continue;
      }
      // The internal queue of a URL does its own counting.
      String queue = subscriber.hasUrl() ? "" : each.stored().getBinding().getResource();
      try {
        // One expensive policy must not cost the later ones their message.
        if (!each.selects(
            notification,
            isExhausted ? FilterWork.share(GatewayLimits.EXCHANGE_POLICIES_MAX) : work)) {
          continue;
        }
      } catch (GatewayException e) {
        isExhausted = true;
        targets.refusals().add(new Targets.Refusal(queue, Drop.FILTER_ERROR, e));
        continue;
      }
      if (subscriber.hasUrl()) {
        targets.addUrl();
        selected = true;
      } else {
        targets.notified().add(new Targets.Notified(queue, notification.toQueue(subscriber)));
        selected = true;
      }
    }
    return selected;
  }

  private void follow(Binding binding, Targets targets, Deque<String> topics) {
    switch (binding.getDestinationType()) {
      case EXCHANGE -> topics.add(binding.getResource());
      case EXCLUSIVE_QUEUE -> addTap(binding.getResource(), targets);
      case QUEUE -> targets.queues().add(binding.getResource());
      case URL, DESTINATION_TYPE_UNSPECIFIED, UNRECOGNIZED -> {}
    }
  }

  private void routeByName(String virtualHost, List<String> keys, Targets targets) {
    for (String key : keys) {
      if (key.startsWith(TapAddress.REPLY_PREFIX)) {
        Optional.ofNullable(TapAddress.ofReplyName(key)).ifPresent(targets.taps()::add);
        continue;
      }
      String resource = ResourceNames.queue(virtualHost, key);
      if (!addTap(resource, targets) && routes.catalog().get(CatalogKind.QUEUE, resource) != null) {
        targets.queues().add(resource);
      }
    }
  }

  private boolean addTap(String resource, Targets targets) {
    StoredTap tap = routes.tap(resource);
    if (tap != null) {
      targets.taps().add(new TapAddress(tap.getNodeId(), tap.getTapId()));
    }
    return tap != null;
  }
}
