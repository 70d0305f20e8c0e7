package dev.funes.gateway.route;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.host.HostResource;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.Topic;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.RoutingKeyAccess;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.security.MqttRuleFilter.Scope;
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
 * @param connection gives the audit log its listener
 */
public record DeclarationAuthors(Broker broker, Supplier<BrokerConnection> connection) {
  public void requireWrite(Author author, String topic) {
    if (author.getConfined()
        && broker.nodeSecurity().isPresent()
        && !HostResource.isWithin(broker, author.getVirtualHost(), topic)) {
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
    String filter = RoutingKeyAccess.filterOf(stored.getBinding().getRoutingKey());
    return allowsMember(member, stored, List.of(filter), Scope.EVERY);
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
    if (stored.getMembersList().stream().anyMatch(member -> allowsMember(member, stored))) {
      return true;
    }
    try {
      require(
          stored,
          List.of(RoutingKeyAccess.filterOf(stored.getBinding().getRoutingKey())),
          Scope.EVERY);
      return true;
    } catch (GatewayException denied) {
      return false;
    }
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
    broker.authorizer().auditDenial(author, connection.get(), operation, resource);
    return new GatewayException(
        GatewayException.Kind.ACCESS_DENIED,
        "user %s has no %s permission on %s".formatted(author.getPrincipal(), operation, shownAs));
  }
}
