package dev.funes.gateway;

import dev.funes.broker.Authorizer;
import dev.funes.broker.Broker;
import dev.funes.broker.Grant;
import dev.funes.broker.host.HostAccess;
import dev.funes.broker.host.HostIntent;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.security.Grantee;
import dev.funes.security.MqttRuleFilter.Scope;
import dev.funes.security.MqttTopicAccess;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The routing keys of one exchange that a user may read, or write, by the rules of one moment. Only
 * the keys of {@value TopicSession#EXCHANGE} in the default virtual host, which are the MQTT
 * topics, have rules of their own. Those of any topic exchange can have a topic permission.
 *
 * @param exchange the topic of the exchange
 */
public record RoutingKeyAccess(Resource exchange, MqttTopicAccess topics) {

  /** An empty author may do everything. */
  public static RoutingKeyAccess of(
      Broker broker, Author author, Operation operation, String exchangeTopic) {
    return of(broker, author, operation, exchangeTopic, HostIntent.NONE);
  }

  /** What the author of a binding, or a member of its subscription, may read through it. */
  public static RoutingKeyAccess through(Broker broker, Author author, StoredBinding binding) {
    HostIntent intent =
        new HostIntent(HostIntent.Kind.USE, List.of(), binding.getBinding().getRoutingKey());
    return of(broker, author, Operation.READ, binding.getSourceTopic(), intent);
  }

  private static RoutingKeyAccess of(
      Broker broker, Author author, Operation operation, String exchangeTopic, HostIntent intent) {
    Resource exchange = Resource.topic(exchangeTopic);
    HostAccess access = HostAccess.ofAuthor(broker::view, broker.catalog()::current, author);
    return author.getPrincipal().isEmpty() || broker.nodeSecurity().isEmpty()
        ? new RoutingKeyAccess(exchange, MqttTopicAccess.UNRESTRICTED)
        : of(
                broker.authorizer(),
                Authorizer.grantee(author),
                author.getHost(),
                author.getClientId(),
                operation,
                exchange)
            .with(
                access == null ? null : access.intending(intent), operation, author.getClientId());
  }

  /**
   * Adds what a permission on the virtual host allows. As in RabbitMQ, a topic permission checks
   * the key of a publish or a binding, but not those of the messages that the binding matches.
   */
  RoutingKeyAccess with(@Nullable Grant grant, Operation operation, String clientId) {
    if (!(grant instanceof HostAccess access) || !access.allows(operation, exchange)) {
      return this;
    }
    Predicate<String> keys = access.keys(operation, exchange.name(), clientId);
    if (keys == null) {
      return new RoutingKeyAccess(exchange, topics.grantingAll());
    }
    // A subscription that a rule has admitted must not get every message through the permission.
    boolean checksMessages = operation == Operation.WRITE || topics.hasPermission();
    String bindingKey = access.intent().bindingKey();
    return new RoutingKeyAccess(
        exchange,
        topics.granting((topic, scope) -> {
          String key = TopicAddress.swapSeparators(topic);
          if (scope != Scope.NAME) {
            return keys.test(Objects.requireNonNullElse(bindingKey, key.replace('+', '*')));
          }
          return checksMessages ? keys.test(key) : bindingKey == null || keys.test(bindingKey);
        }));
  }

  static RoutingKeyAccess of(
      Authorizer rules,
      Grantee user,
      String host,
      String clientId,
      Operation operation,
      Resource exchange) {
    return new RoutingKeyAccess(
        exchange,
        exchange.equals(MqttTopicAccess.LOG)
            ? rules.mqttTopics(user, host, clientId, operation)
            : MqttTopicAccess.uniform(rules.explain(user, host, operation, exchange)));
  }

  /** Returns a binding key in the MQTT dialect. If words follow a #, the result matches more. */
  public static String filterOf(String bindingKey) {
    List<String> words = PatternTrie.words(bindingKey);
    return words.stream()
        .limit(words.contains("#") ? words.indexOf("#") + 1 : words.size())
        .map(word -> word.equals("*") ? "+" : word)
        .collect(Collectors.joining("."));
  }

  /** Checks a routing key, or a pattern in the MQTT dialect. */
  public boolean allows(String key, Scope scope) {
    return topics.isUniform()
        ? topics.hasPermission()
        : topics.decide(TopicAddress.swapSeparators(key), scope).allowed();
  }

  /** Returns the resource that a denial of the key names. */
  public Resource resource(String key) {
    return topics.isUniform() ? exchange : Resource.mqttTopic(TopicAddress.swapSeparators(key));
  }
}
