package dev.funes.gateway.declare;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.funes.broker.Broker;
import dev.funes.broker.DeclarationRules;
import dev.funes.broker.KeptSettings;
import dev.funes.broker.SharedJson;
import dev.funes.cluster.TopicConfigs;
import dev.funes.gateway.ArgumentTable;
import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.BuiltInExchanges;
import dev.funes.gateway.DeclarationArguments;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.DeclaredSettings;
import dev.funes.gateway.ExchangeSpec;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.JsonFields;
import dev.funes.gateway.QueueSpec;
import dev.funes.gateway.RabbitAccounts;
import dev.funes.gateway.RabbitJson;
import dev.funes.gateway.route.SubscriberBinding;
import dev.funes.proto.v1.AccountUpdate;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.BindingRequest;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeType;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Subscriber;
import dev.funes.proto.v1.VirtualHost;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Offers the checks and conversions that clients' declarations go through. Thread-safe. */
record GatewayRules(Broker broker) implements DeclarationRules {
  private static final DeclaredQueue.Owner NO_OWNER = new DeclaredQueue.Owner(0, "", 0);
  private static final List<String> CLIENT_PREFIXES =
      List.of(DefinitionWriter.RESERVED_PREFIX, "mqtt.share.", "stomp-subscription-");

  @Override
  public void validate(Exchange exchange) {
    check(() -> {
      ExchangeSpec spec = spec(exchange);
      if (builtIn(exchange.getVirtualHost(), spec.name())
          .map(GatewayRules::spec)
          .filter(spec::equals)
          .isEmpty()) {
        requireNames(exchange.getVirtualHost(), spec.name());
      }
      var _ = ClientExchanges.exchange(exchange.getVirtualHost(), spec);
      validateHash(spec);
      validateOtherArguments(exchange, spec);
      SubscriberDefinitions.requireSize(exchange.getAttributesMap());
      require(
          !exchange.getOrdered() || isSnsTopic(exchange),
          "an ordered exchange must be a durable fanout without other options");
      require(
          exchange.getAttributesCount() == 0 || !(spec.internal() || spec.autoDelete()),
          "an internal or auto-delete exchange cannot have attributes");
    });
  }

  @Override
  public void validate(Subscriber subscriber) {
    check(() -> {
      GatewayLimits.requireName("the name of a queue", subscriber.getQueue());
      GatewayLimits.requireName("the name of a queue", subscriber.getDeadLetterQueue());
      SubscriberDefinitions.requireSize(subscriber.getAttributesMap());
      var _ = SubscriberBinding.policyOf(subscriber);
    });
  }

  @Override
  public VirtualHost host(String name, Map<String, ?> settings) {
    return convert(() -> RabbitAccounts.host(name, fields(settings)));
  }

  @Override
  public List<AccountUpdate> account(String section, Map<String, ?> entry) {
    return convert(() -> RabbitAccounts.updates(section, fields(entry)));
  }

  @Override
  public Optional<Exchange> builtIn(String virtualHost, String name) {
    return BuiltInExchanges.find(virtualHost, name);
  }

  @Override
  public Map<String, String> topicConfigs(String topic) {
    return TopicConfigs.of(DefinitionWriter.topicSettings(topic));
  }

  @Override
  public Map<String, String> omittedTopicConfigs(String topic) {
    var existing = broker.view().topic(topic);
    return existing == null
        ? topicConfigs(topic)
        : TopicConfigs.of(DefinitionWriter.defaultSettings(existing));
  }

  @Override
  public Exchange exchange(String virtualHost, Map<String, ?> declaration) {
    JsonFields fields = fields(declaration);
    return convert(() ->
        ClientExchanges.exchange(
            virtualHost, RabbitJson.exchange(virtualHost, fields.text("name"), fields)));
  }

  @Override
  public BindingRequest binding(String virtualHost, Map<String, ?> declaration) {
    BindingSpec spec = convert(() -> RabbitJson.binding(fields(declaration)));
    return BindingRequest.newBuilder()
        .setVirtualHost(virtualHost)
        .setExchange(spec.exchange())
        .setBinding(
            ClientBindings.binding(
                spec,
                spec.toExchange()
                    ? Binding.DestinationType.EXCHANGE
                    : Binding.DestinationType.QUEUE))
        .build();
  }

  @Override
  public CreateQueueRequest queue(String virtualHost, Map<String, ?> declaration) {
    JsonFields fields = fields(declaration);
    return convert(() -> {
      QueueSpec spec = RabbitJson.queue(virtualHost, fields.text("name"), fields);
      requireNames(virtualHost, spec.name());
      ClientQueues.validate(spec);
      return DeclaredQueue.request(virtualHost, spec, NO_OWNER);
    });
  }

  @Override
  public CreateQueueRequest redeclaration(
      Queue queue, String virtualHost, Map<String, ?> declaration) {
    CreateQueueRequest request = queue(virtualHost, declaration);
    return request.toBuilder()
        .setSettings(KeptSettings.restore(queue, request.getSettings()))
        .build();
  }

  @Override
  public void requireEquivalent(Queue queue, String virtualHost, Map<String, ?> declaration) {
    JsonFields fields = fields(declaration);
    check(() -> {
      QueueSpec spec = RabbitJson.queue(virtualHost, fields.text("name"), fields);
      String subject = GatewayException.subject("queue", virtualHost, spec.name());
      DeclaredQueue declared = DeclaredQueue.of(queue);
      var received = DeclaredQueue.settings(spec);
      DeclarationEquivalence.require(subject, received, declared.expectedOf(received));
      declared
          .storedArguments()
          .ifPresent(stored ->
              DeclarationEquivalence.requireSameHandling(subject, spec.arguments(), stored));
    });
  }

  @Override
  public Map<String, Object> comparedArguments(Queue queue) {
    return new JsonFields(RabbitJson.comparedArguments(DeclaredQueue.of(queue)), "").values();
  }

  @Override
  public Map<String, Object> otherArguments(Exchange exchange) {
    return spec(exchange).otherArguments().values();
  }

  @Override
  public String otherArguments(Map<String, ?> arguments) {
    return arguments.isEmpty()
        ? ""
        : convert(() -> ArgumentTable.of(fields(arguments).values()).toString());
  }

  @Override
  public Optional<Map<String, Object>> typedArguments(Binding binding) {
    BindingSpec spec = BindingSpec.of("", binding).getFirst();
    Map<String, Object> values = spec.typed().values();
    // An AMQP decimal such as 1.50 has another text than the number that it is stored as.
    boolean isExact =
        binding.getTypedArgumentsCount() == 1
            && RabbitJson.binding("", "", false, fields(Map.of("arguments", values)))
                .arguments()
                .equals(spec.arguments());
    return isExact ? Optional.of(values) : Optional.empty();
  }

  @Override
  public Optional<Map<String, Object>> declaration(Queue queue) {
    return Optional.of(DeclaredQueue.of(queue))
        .filter(declared -> !declared.isNative())
        .map(declared ->
            SharedJson.mapper()
                .convertValue(
                    RabbitJson.repeatableDefinition(declared),
                    new TypeReference<Map<String, Object>>() {}));
  }

  @Override
  public Set<String> ignoredArguments(Map<String, ?> declaration) {
    return convert(() -> DeclaredSettings.ignored(fields(declaration).child("arguments").values()));
  }

  @Override
  public boolean isClientState(Queue queue) {
    DeclaredQueue declared = DeclaredQueue.of(queue);
    return declared.owner().isPresent()
        || isJmsSubscription(declared)
        || (!declared.isNative() && CLIENT_PREFIXES.stream().anyMatch(declared.name()::startsWith));
  }

  /** The name is not enough, because applications can use that prefix too. */
  private static boolean isJmsSubscription(DeclaredQueue queue) {
    return queue.name().startsWith("jms-subscription-")
        && queue.storedArguments().filter(table -> table.has("x-jms-topic")).isPresent();
  }

  /** True if SNS would create the exchange with these settings. */
  static boolean isSnsTopic(Exchange exchange) {
    return spec(exchange)
        .equals(
            new ExchangeSpec(
                exchange.getName(),
                ExchangeType.EXCHANGE_TYPE_FANOUT,
                true,
                false,
                false,
                Optional.empty()));
  }

  static ExchangeSpec spec(Exchange exchange) {
    return new ExchangeSpec(
        exchange.getName(),
        exchange.getType(),
        exchange.getDurable(),
        exchange.getAutoDelete(),
        exchange.getInternal(),
        Optional.of(exchange.getAlternateExchange()).filter(_ -> exchange.hasAlternateExchange()),
        exchange.getDelayed(),
        Optional.of(exchange.getHashHeader()).filter(_ -> exchange.hasHashHeader()),
        Optional.of(exchange.getHashProperty()).filter(_ -> exchange.hasHashProperty()),
        ArgumentTable.parse(exchange.getOtherArguments()).orElse(ArgumentTable.EMPTY));
  }

  private static void validateOtherArguments(Exchange exchange, ExchangeSpec spec) {
    require(
        exchange.getOtherArguments().isEmpty()
            || ArgumentTable.parse(exchange.getOtherArguments()).isPresent(),
        "the other arguments must be a JSON object of at most %d bytes, nested at most %d levels deep"
            .formatted(ArgumentTable.BYTES_MAX, ArgumentTable.DEPTH_MAX));
    ArgumentTable others = spec.otherArguments();
    var read =
        new DeclarationArguments(others.values(), "the exchange")
            .ofExchange(spec.name(), spec.type(), true, false, false);
    require(
        read.otherArguments().values().equals(others.values())
            && !(spec.delayed() && others.has("x-delayed-type")),
        "the other arguments must not include one that has an effect, such as alternate-exchange");
  }

  private static void validateHash(ExchangeSpec spec) {
    Map<String, Object> arguments = new HashMap<>();
    spec.hashHeader().ifPresent(name -> arguments.put("hash-header", name));
    spec.hashProperty().ifPresent(name -> arguments.put("hash-property", name));
    require(
        arguments.isEmpty() || spec.type() == ExchangeType.EXCHANGE_TYPE_CONSISTENT_HASH,
        "hash-header and hash-property need the type consistent-hash");
    var _ =
        new DeclarationArguments(arguments, "the exchange")
            .ofExchange(spec.name(), spec.type(), true, false, false);
  }

  private static void requireNames(String virtualHost, String name) {
    GatewayLimits.requireName("a virtual host", virtualHost);
    if (name.isEmpty() || name.startsWith(DefinitionWriter.RESERVED_PREFIX)) {
      throw new GatewayException(
              GatewayException.Kind.INVALID, "name must not be empty or start with 'amq.'")
          .asLackingFeature();
    }
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new GatewayException(GatewayException.Kind.INVALID, message);
    }
  }

  private static JsonFields fields(Map<String, ?> object) {
    return new JsonFields(SharedJson.mapper().valueToTree(object), "");
  }

  private static void check(Runnable check) {
    try {
      check.run();
    } catch (GatewayException e) {
      throw AdminDeclarations.toBroker(e);
    }
  }

  private static <T> T convert(Supplier<T> conversion) {
    try {
      return conversion.get();
    } catch (GatewayException e) {
      throw AdminDeclarations.toBroker(e);
    }
  }
}
