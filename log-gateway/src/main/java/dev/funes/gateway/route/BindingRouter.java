package dev.funes.gateway.route;

import dev.funes.broker.InternalNames;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.Topic;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.Notification;
import dev.funes.gateway.ScheduledMessages;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.transientqueue.TransientQueueAddress;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeType;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.proto.v1.StoredTap;
import dev.funes.record.Header;
import java.net.URL;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Follows bindings and alternate exchanges to the queues of a message. A route whose author lacks a
 * permission is stopped: it gets no copy, and leaves a refusal. The route of a delayed message ends
 * at a delayed exchange. Thread-safe.
 */
public final class BindingRouter {
  /** Longer than any binding key. Only the key of a record from another protocol can exceed it. */
  private static final int MATCHED_KEY_LENGTH_MAX = 1_024;

  private final RoutingTable routes;
  private final InstantSource clock;

  private final DeclarationAuthors authors;

  public BindingRouter(RoutingTable routes, DeclarationAuthors authors, InstantSource clock) {
    this.authors = authors;
    this.routes = routes;
    this.clock = clock;
  }

  /**
   * Visits each exchange once, so cycles end. An exchange that does not exist routes nothing.
   * {@link SubscriberSearch#resolve} makes the result final.
   *
   * @param author of the declaration that publishes the message; empty if the caller authorizes it
   * @param isFromClient true if the content type is a property, which bindings do not match
   * @throws GatewayException ACCESS_DENIED if the author could not publish the message
   */
  public RouteTargets route(
      String virtualHost, Message message, List<String> keys, Author author, boolean isFromClient) {
    return route(virtualHost, message, keys, author, isFromClient, false, List.of());
  }

  /** Routes a record of an exchange's topic, also along the former bindings that apply to it. */
  public RouteTargets routeRecord(
      String virtualHost, Message message, List<String> keys, List<FormerBinding> former) {
    return route(virtualHost, message, keys, Author.getDefaultInstance(), false, false, former);
  }

  private RouteTargets route(
      String virtualHost,
      Message message,
      List<String> keys,
      Author author,
      boolean isFromClient,
      boolean isSubscribed,
      List<FormerBinding> former) {
    String exchange = message.exchange();
    String firstTopic = ResourceNames.exchangeTopic(virtualHost, exchange);
    RoutingTable.Source first = routes.source(firstTopic);
    RouteTargets targets = new RouteTargets(first == null ? "" : InternalNames.router(first.id()));
    if (exchange.isEmpty()) {
      keys.forEach(key -> routeByName(virtualHost, key, author, targets));
      return targets;
    }
    authors.requirePublish(author, firstTopic, keys);
    List<String> matched =
        keys.stream()
            .map(key -> key.substring(0, Math.min(key.length(), MATCHED_KEY_LENGTH_MAX)))
            .toList();
    Set<String> visited = new HashSet<>();
    Deque<String> topics = new ArrayDeque<>();
    topics.add(firstTopic);
    while (!topics.isEmpty()) {
      String topic = topics.remove();
      RoutingTable.Source source = visited.add(topic) ? routes.source(topic) : null;
      if (source == null) {
        continue;
      }
      if (delays(source.exchange(), message)) {
        targets.delayingTopics().add(topic);
        continue;
      }
      boolean isFirst = visited.size() == 1;
      boolean hasSessions = source.exchange().getName().equals(TopicSession.EXCHANGE);
      if (isFirst) {
        targets.setOrdered(source.exchange().getOrdered());
        targets.setHasReaders(exchange.equals(TopicSession.EXCHANGE));
      } else if (hasSessions) {
        targets.setSessionTopic(topic);
      }
      long stopped = targets.stoppedCount();
      boolean notified = notifySubscribers(source, message, isFirst, targets);
      List<StoredBinding> bindings = new ArrayList<>();
      boolean byHeaders = source.exchange().getType() == ExchangeType.EXCHANGE_TYPE_HEADERS;
      List<Header> headers =
          byHeaders ? HeadersMatcher.visible(message.headers(), isFromClient) : message.headers();
      source.matcher().match(matched, headers, bindings::add);
      boolean followed = hasSessions && isSubscribed;
      for (StoredBinding binding : bindings) {
        followed |= follow(binding, keys, targets, topics);
      }
      boolean takesOne = source.exchange().getType() == ExchangeType.EXCHANGE_TYPE_CONSISTENT_HASH;
      for (FormerBinding each : former) {
        if ((!takesOne || bindings.isEmpty()) && each.matches(topic, matched, headers)) {
          bindings.add(each.stored());
          followed |= followFormer(each, keys, targets, topics);
        }
      }
      if (!followed && !notified && targets.stoppedCount() == stopped) {
        Exchange withPolicy = authors.broker().queueLookup().policies().applyTo(source.exchange());
        if (withPolicy.hasAlternateExchange()) {
          followAlternate(withPolicy, matched, targets, topics);
          Topic read = hasSessions ? authors.broker().view().topic(topic) : null;
          if (read != null) {
            targets.setDiversion(
                new RouteTargets.Diversion(
                    read,
                    matched,
                    () -> route(virtualHost, message, keys, author, isFromClient, true, former)));
          }
        }
      }
    }
    targets.removeRedundantRefusals();
    return targets;
  }

  private boolean delays(Exchange exchange, Message message) {
    return exchange.getDelayed()
        && !exchange.getOrdered()
        && ScheduledMessages.isDelayed(message.headers());
  }

  private void followAlternate(
      Exchange exchange, List<String> keys, RouteTargets targets, Deque<String> topics) {
    Author author = exchange.getAlternateAuthor();
    String host = exchange.getVirtualHost();
    String topic = ResourceNames.exchangeTopic(host, exchange.getAlternateExchange());
    try {
      authors.requireRead(author, exchange.getTopic());
      authors.requirePublish(author, topic, keys);
    } catch (GatewayException denial) {
      deny(targets.router(), denial, targets);
      return;
    }
    if (!exchange.getAlternateExchange().isEmpty()) {
      topics.add(topic);
      return;
    }
    for (String key : keys) {
      try {
        routeByName(host, key, author, targets);
      } catch (GatewayException denial) {
        String queue = ResourceNames.queue(host, key);
        deny(routes.transientQueue(queue) == null ? queue : targets.router(), denial, targets);
      }
    }
  }

  private boolean notifySubscribers(
      RoutingTable.Source source, Message message, boolean isInTopic, RouteTargets targets) {
    if (source.subscribers().isEmpty()) {
      return false;
    }
    Notification notification = routes.format().read(source.exchange(), message, clock.millis());
    return new SubscriberRouting(authors, source, notification, targets).addAll(isInTopic);
  }

  /** Returns false if the binding is denied. */
  private boolean follow(
      StoredBinding stored, List<String> keys, RouteTargets targets, Deque<String> topics) {
    Binding binding = stored.getBinding();
    String resource = binding.getResource();
    Topic topic =
        binding.getDestinationType() == Binding.DestinationType.QUEUE
            ? authors.topicOf(resource)
            : null;
    if (!isAuthorized(stored, keys, topic == null ? targets.router() : resource, targets)) {
      return false;
    }
    switch (binding.getDestinationType()) {
      case EXCHANGE -> topics.add(resource);
      case EXCLUSIVE_QUEUE -> addTransientQueue(resource, targets);
      case QUEUE -> {
        if (topic != null) {
          targets.queues().put(resource, topic);
        }
      }
      case URL, DESTINATION_TYPE_UNSPECIFIED, UNRECOGNIZED -> {}
    }
    return true;
  }

  /** Like {@link #follow}, and notes a target that only a former binding leads to. */
  private boolean followFormer(
      FormerBinding former, List<String> keys, RouteTargets targets, Deque<String> topics) {
    Binding binding = former.stored().getBinding();
    String resource = binding.getResource();
    if (targets.queues().containsKey(resource)) {
      return true;
    }
    int refused = targets.refusals().size();
    boolean followed = former.hasDestination() && follow(former.stored(), keys, targets, topics);
    if (!former.hasDestination() && binding.getDestinationType() == Binding.DestinationType.QUEUE) {
      var cause = new GatewayException(GatewayException.Kind.NOT_FOUND, "it has been deleted");
      targets.refusals().add(new RouteTargets.Refusal(resource, RoutingDropReason.REJECTED, cause));
      followed = true;
    }
    targets.markUnbound(
        targets.refusals().size() > refused ? targets.refusals().getLast().queue() : resource);
    return followed;
  }

  private boolean isAuthorized(
      StoredBinding stored, List<String> keys, String queue, RouteTargets targets) {
    try {
      authors.require(stored, routes.members(stored), keys);
      return true;
    } catch (GatewayException denial) {
      if (!authors.onlySkips(stored, keys)) {
        deny(queue, denial, targets);
      }
      return false;
    }
  }

  private static void deny(String queue, GatewayException denial, RouteTargets targets) {
    targets.refusals().add(new RouteTargets.Refusal(queue, RoutingDropReason.DENIED, denial));
  }

  /** Throws ACCESS_DENIED if the author may not write to the queue. */
  private void routeByName(String virtualHost, String key, Author author, RouteTargets targets) {
    if (key.startsWith(TransientQueueAddress.REPLY_PREFIX)) {
      Optional.ofNullable(TransientQueueAddress.ofReplyName(key))
          .ifPresent(targets.transientQueues()::add);
      return;
    }
    String resource = ResourceNames.queue(virtualHost, key);
    Topic topic = authors.topicOf(resource);
    if (routes.transientQueue(resource) != null) {
      authors.requireWrite(author, resource);
      addTransientQueue(resource, targets);
    } else if (topic != null) {
      authors.requireWrite(author, topic.name());
      targets.queues().put(resource, topic);
    }
  }

  private void addTransientQueue(String resource, RouteTargets targets) {
    StoredTap transientQueue = routes.transientQueue(resource);
    if (transientQueue != null) {
      targets
          .transientQueues()
          .add(new TransientQueueAddress(transientQueue.getNodeId(), transientQueue.getTapId()));
    }
  }
}
