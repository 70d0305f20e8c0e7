package dev.funes.gateway.declare;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.DeclarationApi;
import dev.funes.broker.DeclarationRules;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.NodeService;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.BindingRules;
import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.ExchangeSpec;
import dev.funes.gateway.Gateway;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.GatewayException;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.BindingRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeChangeResponse;
import dev.funes.proto.v1.Subscriber;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Makes each change as a client of the gateway, so the access rules and audit of AMQP apply.
 * Thread-safe.
 */
record AdminDeclarations(Broker broker, Gateway gateway)
    implements DeclarationApi, NodeService.Running {
  @Override
  public CompletableFuture<ExchangeChangeResponse> createExchange(
      RequestContext context, Exchange given) {
    String host = host(given.getVirtualHost());
    Exchange exchange = given.toBuilder().setVirtualHost(host).build();
    rules().validate(exchange);
    return change(
        context, host, key(host, exchange.getName()), true, client -> create(client, exchange));
  }

  @Override
  public CompletableFuture<ExchangeChangeResponse> deleteExchange(
      RequestContext context, String virtualHost, String name) {
    String host = host(virtualHost);
    return change(
            context, host, key(host, name), false, client -> client.deleteExchange(name, false))
        .thenApply(response -> {
          if (!response.getChanged()) {
            throw toBroker(GatewayException.notFound("exchange", host, name));
          }
          return response;
        });
  }

  @Override
  public CompletableFuture<Void> setAttributes(RequestContext context, Exchange exchange) {
    return run(context, exchange.getVirtualHost(), client -> setAttributes(client, exchange));
  }

  private static CompletableFuture<Void> setAttributes(GatewayClient client, Exchange exchange) {
    return client.notifications().alter(exchange.getName(), _ -> exchange.getAttributesMap());
  }

  @Override
  public CompletableFuture<ExchangeChangeResponse> bind(
      RequestContext context, BindingRequest request) {
    BindingSpec spec = spec(request);
    String host = host(request.getVirtualHost());
    return change(
        context, host, ExchangeEntries.key(host, request), true, client -> client.bind(spec));
  }

  @Override
  public CompletableFuture<ExchangeChangeResponse> unbind(
      RequestContext context, BindingRequest request) {
    BindingSpec spec = spec(request);
    String host = host(request.getVirtualHost());
    return change(
        context, host, ExchangeEntries.key(host, request), false, client -> client.unbind(spec));
  }

  @Override
  public CompletableFuture<Void> subscribe(
      RequestContext context, Exchange source, Subscriber subscriber) {
    return run(
        context,
        source.getVirtualHost(),
        client ->
            subscriber.getId().isEmpty()
                ? client.subscribers().subscribe(source.getName(), subscriber).thenAccept(_ -> {})
                : client
                    .subscribers()
                    .alter(source.getName(), subscriber.getId(), _ -> subscriber));
  }

  @Override
  public CompletableFuture<Void> unsubscribe(RequestContext context, Exchange source, String id) {
    return run(
        context,
        source.getVirtualHost(),
        client -> client.subscribers().unsubscribe(source.getName(), id));
  }

  @Override
  public CompletableFuture<Void> check(
      RequestContext context, Exchange source, BindingRequest binding) {
    BindingSpec spec = spec(binding);
    try {
      ClientBindings.validate(spec);
      BindingRules.validate(source.getType(), spec);
    } catch (GatewayException e) {
      throw toBroker(e);
    }
    return ClientBindings.requireRead(
        new GatewayCaller(broker, context, source.getVirtualHost()), spec);
  }

  @Override
  public DeclarationRules rules() {
    return new GatewayRules(broker);
  }

  @Override
  public void close() {}

  static BrokerException toBroker(GatewayException failure) {
    ErrorCode code =
        switch (failure.kind()) {
          case NOT_FOUND ->
              failure.getMessage().startsWith("no queue")
                  ? ErrorCode.UNKNOWN_QUEUE
                  : ErrorCode.UNKNOWN_EXCHANGE;
          case ACCESS_DENIED -> ErrorCode.PERMISSION_DENIED;
          case UNAUTHENTICATED -> ErrorCode.UNAUTHENTICATED;
          case LIMIT, FULL -> ErrorCode.LIMIT_EXCEEDED;
          case LOCKED -> ErrorCode.QUEUE_IN_USE;
          case INEQUIVALENT, IN_USE, NOT_EMPTY, INVALID, UNSUPPORTED -> ErrorCode.INVALID_ARGUMENT;
          case UNAVAILABLE -> ErrorCode.UNKNOWN_OUTCOME;
          case INTERNAL -> ErrorCode.INTERNAL;
        };
    return new BrokerException(BrokerErrors.of(code, failure.getMessage()), failure.lacksFeature());
  }

  private CompletableFuture<Void> create(GatewayClient client, Exchange exchange) {
    String name = exchange.getName();
    ExchangeSpec spec = GatewayRules.spec(exchange);
    if (rules().builtIn(exchange.getVirtualHost(), name).isPresent()) {
      // A built-in exchange gets its topic at its first use.
      return client
          .notifications()
          .describe(name, false)
          .thenCompose(_ -> withAttributes(client, exchange));
    }
    return GatewayRules.isSnsTopic(exchange)
        ? client
            .notifications()
            .create(name, exchange.getOrdered(), exchange.getAttributesMap())
            .thenCompose(_ -> client.declareExchange(spec))
        : client.declareExchange(spec).thenCompose(_ -> withAttributes(client, exchange));
  }

  private static CompletableFuture<Void> withAttributes(GatewayClient client, Exchange exchange) {
    return exchange.getAttributesCount() == 0
        ? CompletableFuture.allOf()
        : setAttributes(client, exchange);
  }

  private CompletableFuture<ExchangeChangeResponse> change(
      RequestContext context,
      String host,
      CatalogKey key,
      boolean creates,
      Function<GatewayClient, CompletableFuture<Void>> operation) {
    return broker
        .catalog()
        .sync()
        .thenCompose(before ->
            run(context, host, operation)
                .thenApply(_ ->
                    ExchangeChangeResponse.newBuilder()
                        .setChanged((before.get(key) == null) == creates)
                        .build()));
  }

  private CompletableFuture<Void> run(
      RequestContext context,
      String host,
      Function<GatewayClient, CompletableFuture<Void>> operation) {
    return gateway
        .connect(context, host)
        .thenCompose(client ->
            Futures.call(() -> operation.apply(client))
                .whenComplete((_, _) -> {
                  var _ = client.close();
                }))
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                BrokerErrors.unwrap(failure) instanceof GatewayException known
                    ? toBroker(known)
                    : failure));
  }

  private static BindingSpec spec(BindingRequest request) {
    Binding binding = request.getBinding();
    boolean toExchange = binding.getDestinationType() == Binding.DestinationType.EXCHANGE;
    if (!toExchange && binding.getDestinationType() != Binding.DestinationType.QUEUE) {
      throw new BrokerException(
          BrokerErrors.invalid("destination_type", "destination_type must be QUEUE or EXCHANGE"));
    }
    BindingSpec spec = BindingSpec.of(request.getExchange(), binding).getFirst();
    Set<String> names = new HashSet<>(spec.arguments().keySet());
    names.addAll(spec.presentHeaders());
    if (binding.getTypedArgumentsCount() > 0
        && (binding.getTypedArgumentsCount() > 1
            || spec.typed().isEmpty()
            || !spec.typed().without(names).isEmpty()
            || !names.stream().allMatch(spec.typed()::has))) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "typed_arguments",
              "typed_arguments must be one JSON object with the names of arguments and present_headers"));
    }
    return spec;
  }

  private static CatalogKey key(String host, String name) {
    return CatalogKind.EXCHANGE.key(ResourceNames.exchangeTopic(host, name));
  }

  private static String host(String given) {
    return given.isEmpty() ? ResourceNames.DEFAULT_VIRTUAL_HOST : given;
  }
}
