package dev.funes.broker;

import dev.funes.proto.v1.AccountUpdate;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.BindingRequest;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Subscriber;
import dev.funes.proto.v1.VirtualHost;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Validates and converts declarations, and changes nothing. A map is an object of RabbitMQ's JSON.
 * The methods throw {@link BrokerException}. Thread-safe.
 */
public interface DeclarationRules {
  void validate(Exchange exchange);

  void validate(Subscriber subscriber);

  /** Rejects the settings of a virtual host that Funes does not have. */
  VirtualHost host(String name, Map<String, ?> settings);

  /**
   * Reads an entry of the section users, permissions or topic_permissions. A user is followed by
   * its inline permissions.
   */
  List<AccountUpdate> account(String section, Map<String, ?> entry);

  Optional<Exchange> builtIn(String virtualHost, String name);

  /** The configs with which this topic is created for its exchange. */
  Map<String, String> topicConfigs(String topic);

  /** The configs that a file means by omitting them. An existing topic keeps former defaults. */
  Map<String, String> omittedTopicConfigs(String topic);

  Exchange exchange(String virtualHost, Map<String, ?> declaration);

  BindingRequest binding(String virtualHost, Map<String, ?> declaration);

  /** Returns the request that an AMQP client's declaration would cause. */
  CreateQueueRequest queue(String virtualHost, Map<String, ?> declaration);

  /** Like {@link #queue}, with the {@link KeptSettings} of an existing queue. */
  CreateQueueRequest redeclaration(Queue queue, String virtualHost, Map<String, ?> declaration);

  /** Fails as an AMQP client's declaration of this existing queue would. */
  void requireEquivalent(Queue queue, String virtualHost, Map<String, ?> declaration);

  /** The arguments of a queue that cannot change, without those that repeat a default. */
  Map<String, Object> comparedArguments(Queue queue);

  /** The arguments of an exchange that have no effect. */
  Map<String, Object> otherArguments(Exchange exchange);

  /** Returns the stored form of such arguments. */
  String otherArguments(Map<String, ?> arguments);

  /** Empty unless one table with types gives the binding, together with its present headers. */
  Optional<Map<String, Object>> typedArguments(Binding binding);

  /** The arguments of a queue that have no effect. */
  Set<String> ignoredArguments(Map<String, ?> declaration);

  /** The inverse of {@link #queue}. Empty if no messaging client declared the queue. */
  Optional<Map<String, Object>> declaration(Queue queue);

  /** True if the queue belongs to a connection or to an MQTT or STOMP subscription. */
  boolean isClientState(Queue queue);
}
