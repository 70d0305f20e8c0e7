package dev.funes.gateway.route;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.host.HostResource;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.Topic;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.RoutingKeyAccess;
import dev.funes.gateway.TopicAddress;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.security.MqttRuleFilter.Scope;
import dev.funes.security.MqttTopicSet;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the current access rules to the authors of declarations. The checks audit a denial and
 * throw ACCESS_DENIED, whose text names no resource. Call them once {@link RoutingTable#ready} is
 * complete. Thread-safe.
 *
 * @param connection gives the audit log its listener; null for checks that audit nothing
 */
public record DeclarationAuthors(Broker broker, @Nullable Supplier<BrokerConnection> connection) {
  // Written out because javac drops @Nullable from the implicit constructor.
  public DeclarationAuthors(Broker broker, @Nullable Supplier<BrokerConnection> connection) {
    this.broker = broker;
    this.connection = connection;
  }

  public void requireWrite(Author author, String topic) {
    if (!isWithinReach(author, topic)) {
      throw denial(
          author,
          Operation.WRITE,
          Resource.topic(topic),
          "a queue outside the virtual host of its import");
    }
    require(author, Operation.WRITE, Resource.topic(topic), "the topic of the target");
  }

  public void requireRead(Author author, String topic) {
    require(author, Operation.READ, Resource.topic(topic), "the topic of the source");
  }

  public void requireRead(Author author, Queue queue) {
    require(author, Operation.READ, Resource.group(queue.getName()), "the source queue");
    requireRead(author, queue.getTopic());
  }

  /**
   * Requires the permission to publish with this key to an exchange; with some key, if it is null.
   */
  public void requirePublishSome(Author author, String topic, @Nullable String key) {
    RoutingKeyAccess access = RoutingKeyAccess.of(broker, author, Operation.WRITE, topic);
    if (!(key == null ? access.allows("#", Scope.SOME) : access.allows(key, Scope.NAME))) {
      throw denial(author, Operation.WRITE, Resource.topic(topic), "the topic of the target");
    }
  }

  /** Requires the permission to publish with all these keys to the exchange with this topic. */
  void requirePublish(Author author, String topic, List<String> keys) {
    RoutingKeyAccess access = RoutingKeyAccess.of(broker, author, Operation.WRITE, topic);
    for (String key : keys) {
      if (!access.allows(key, Scope.NAME)) {
        throw denial(author, Operation.WRITE, access.resource(key), "the topic of the target");
      }
    }
  }

  /**
   * Requires the permissions to forward a message with these routing keys along the binding.
   *
   * @param members of its shared subscription, any of whom may stand in for the author
   */
  void require(StoredBinding stored, List<Author> members, List<String> keys) {
    for (Author member : members) {
      if (allowsMember(member, stored, keys, Scope.NAME)) {
        return;
      }
    }
    require(stored, keys, Scope.NAME);
  }

  /** True if a member may forward every message that the binding matches. It audits nothing. */
  public boolean allowsMember(Author member, StoredBinding stored) {
    return allowsMember(member, stored, List.of(filterOf(stored)), Scope.EVERY);
  }

  private boolean allowsMember(
      Author member, StoredBinding stored, List<String> keys, Scope scope) {
    RoutingKeyAccess source = RoutingKeyAccess.through(broker, member, stored);
    Topic topic = topicOf(stored.getBinding().getResource());
    return keys.stream().anyMatch(key -> source.allows(key, scope))
        && topic != null
        && broker.authorizer().allowsAuthor(member, Operation.WRITE, Resource.topic(topic.name()));
  }

  private void require(StoredBinding stored, List<String> keys, Scope scope) {
    Author author = stored.getAuthor();
    if (author.getPrincipal().isEmpty()) {
      return;
    }
    RoutingKeyAccess source = RoutingKeyAccess.through(broker, author, stored);
    if (keys.stream().noneMatch(key -> source.allows(key, scope))) {
      throw denial(
          author, Operation.READ, source.resource(keys.getFirst()), "the topic of the source");
    }
    Binding binding = stored.getBinding();
    if (binding.getDestinationType() == Binding.DestinationType.EXCHANGE) {
      requirePublish(author, binding.getResource(), keys);
    } else if (binding.getDestinationType() == Binding.DestinationType.QUEUE) {
      Topic topic = topicOf(binding.getResource());
      if (topic != null) {
        requireWrite(author, topic.name());
      }
    }
  }

  /** True if the author or a member may forward every message that the binding matches. */
  public boolean allows(StoredBinding stored) {
    try {
      requireAll(stored);
      return true;
    } catch (GatewayException denied) {
      return false;
    }
  }

  /** Like {@link #allows}, but throws the denial. */
  public void requireAll(StoredBinding stored) {
    if (stored.getMembersList().stream().noneMatch(member -> allowsMember(member, stored))) {
      require(stored, List.of(filterOf(stored)), Scope.EVERY);
    }
  }

  /**
   * True if a denial only means that the binding does not match the message. That holds for an
   * exclusive queue, whose only consumer is the author, and for the keys that a binding has never
   * covered.
   */
  boolean onlySkips(StoredBinding stored, List<String> keys) {
    return isExclusive(stored)
        || (isPartial(stored)
            && keys.stream()
                .map(TopicAddress::swapSeparators)
                .noneMatch(covered(stored)::contains));
  }

  /** Like the other method, for every message. */
  public boolean onlySkips(StoredBinding stored) {
    return isExclusive(stored)
        || (isPartial(stored) && readable(stored).containsAll(covered(stored)));
  }

  /** True if the author may use the destination and read some keys, but never could read all. */
  private boolean isPartial(StoredBinding stored) {
    Binding binding = stored.getBinding();
    if (stored.getAllKeys() || !reads(stored.getAuthor(), stored, Scope.SOME)) {
      return false;
    }
    Topic topic = topicOf(binding.getResource());
    return binding.getDestinationType() == Binding.DestinationType.EXCHANGE
        ? RoutingKeyAccess.of(broker, stored.getAuthor(), Operation.WRITE, binding.getResource())
            .allows(filterOf(stored), Scope.EVERY)
        : topic != null
            && isWithinReach(stored.getAuthor(), topic.name())
            && broker
                .authorizer()
                .allowsAuthor(stored.getAuthor(), Operation.WRITE, Resource.topic(topic.name()));
  }

  /** True if the binding's queue ends with the connection of its author. */
  public boolean isExclusive(StoredBinding stored) {
    Binding binding = stored.getBinding();
    Queue queue =
        binding.getDestinationType() == Binding.DestinationType.QUEUE
            ? broker.queueLookup().byName(binding.getResource())
            : null;
    return binding.getDestinationType() == Binding.DestinationType.EXCLUSIVE_QUEUE
        || (queue != null && DeclaredQueue.of(queue).owner().isPresent());
  }

  /** True if the author may read every key that the binding matches, or some. It audits nothing. */
  public boolean reads(Author author, StoredBinding stored, Scope scope) {
    return RoutingKeyAccess.through(broker, author, stored).allows(filterOf(stored), scope);
  }

  /** Returns the binding with a note of the keys that its author may read now. */
  public StoredBinding withCoverage(StoredBinding stored) {
    var bare = stored.toBuilder().clearAllKeys().clearAllowedFilters().clearDeniedFilters();
    return stored.getAuthor().getPrincipal().isEmpty()
        ? bare.build()
        : withWiderCoverage(bare.setAllKeys(false).build());
  }

  /** Adds the keys that the author may read now to the binding's note. */
  public StoredBinding withWiderCoverage(StoredBinding stored) {
    var noted = stored.toBuilder().clearAllowedFilters().clearDeniedFilters();
    if (stored.getAllKeys() || reads(stored.getAuthor(), stored, Scope.EVERY)) {
      return noted.setAllKeys(true).build();
    }
    MqttTopicSet wider = covered(stored).union(readable(stored));
    return noted.addAllAllowedFilters(wider.allowed()).addAllDeniedFilters(wider.denied()).build();
  }

  private static MqttTopicSet covered(StoredBinding stored) {
    return new MqttTopicSet(stored.getAllowedFiltersList(), stored.getDeniedFiltersList());
  }

  private MqttTopicSet readable(StoredBinding stored) {
    return RoutingKeyAccess.through(broker, stored.getAuthor(), stored)
        .topics()
        .around(TopicAddress.swapSeparators(filterOf(stored)));
  }

  private static String filterOf(StoredBinding stored) {
    return RoutingKeyAccess.filterOf(stored.getBinding().getRoutingKey());
  }

  private boolean isWithinReach(Author author, String topic) {
    return !author.getConfined()
        || broker.nodeSecurity().isEmpty()
        || HostResource.isWithin(broker, author.getVirtualHost(), topic);
  }

  /** Returns the topic that a stored queue reads; null if there is no such queue. */
  public @Nullable Topic topicOf(String queue) {
    CatalogEntry entry = broker.catalog().current().get(CatalogKind.QUEUE, queue);
    return entry == null ? null : broker.view().topic(entry.topicId());
  }

  private void require(Author author, Operation operation, Resource resource, String shownAs) {
    if (!broker.authorizer().allowsAuthor(author, operation, resource)) {
      throw denial(author, operation, resource, shownAs);
    }
  }

  private GatewayException denial(
      Author author, Operation operation, Resource resource, String shownAs) {
    if (connection != null) {
      broker.authorizer().auditDenial(author, connection.get(), operation, resource);
    }
    return new GatewayException(
        GatewayException.Kind.ACCESS_DENIED,
        "user %s has no %s permission on %s".formatted(author.getPrincipal(), operation, shownAs));
  }
}
