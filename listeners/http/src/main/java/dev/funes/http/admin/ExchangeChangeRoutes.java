package dev.funes.http.admin;

import dev.funes.broker.DeclarationApi;
import dev.funes.gateway.ExchangeTypes;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.BindingRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeChangeResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The routes that create and delete exchanges and bindings. */
record ExchangeChangeRoutes(DeclarationApi declarations) {
  private static final String EXCHANGES = "/api/v1/exchanges";
  private static final String EXCHANGE = EXCHANGES + "/{exchange}";

  record Result(boolean changed) {}

  record ExchangeBody(
      @Nullable String name,
      @Nullable String type,
      @Nullable Boolean durable,
      @Nullable Boolean autoDelete,
      @Nullable Boolean internal,
      @Nullable Boolean delayed,
      @Nullable String alternateExchange) {
    Exchange in(String host) {
      String routing = Objects.requireNonNullElse(type, "direct");
      Exchange.Builder exchange =
          Exchange.newBuilder()
              .setVirtualHost(host)
              .setName(InputChecks.required("name", name))
              .setType(
                  ExchangeTypes.parse(routing)
                      .or(() -> ExchangeTypes.parse("x-" + routing))
                      .orElseThrow(() ->
                          HttpProblem.invalid(
                              "type",
                              "type must be direct, fanout, topic, headers or consistent-hash")))
              .setDurable(!Boolean.FALSE.equals(durable))
              .setAutoDelete(Boolean.TRUE.equals(autoDelete))
              .setInternal(Boolean.TRUE.equals(internal))
              .setDelayed(Boolean.TRUE.equals(delayed));
      Optional.ofNullable(alternateExchange).ifPresent(exchange::setAlternateExchange);
      return exchange.build();
    }
  }

  record BindingBody(
      @Nullable String destinationType,
      @Nullable String destination,
      @Nullable String routingKey,
      @Nullable Map<String, String> arguments,
      @Nullable List<String> presentHeaders) {
    Binding binding() {
      Binding.Builder binding =
          Binding.newBuilder()
              .setDestination(InputChecks.required("destination", destination))
              .setRoutingKey(Objects.requireNonNullElse(routingKey, ""))
              .setDestinationType(
                  switch (Objects.requireNonNullElse(destinationType, "queue")) {
                    case "queue" -> Binding.DestinationType.QUEUE;
                    case "exchange" -> Binding.DestinationType.EXCHANGE;
                    default ->
                        throw HttpProblem.invalid(
                            "destinationType", "destinationType must be queue or exchange");
                  });
      if (arguments != null) {
        arguments.forEach((key, value) ->
            binding.putArguments(key, InputChecks.required("arguments." + key, value)));
      }
      if (presentHeaders != null) {
        presentHeaders.forEach(
            each -> binding.addPresentHeaders(InputChecks.required("presentHeaders[]", each)));
      }
      return binding.build();
    }
  }

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.post(EXCHANGES, this::create),
        HttpRoute.delete(EXCHANGE, this::delete),
        HttpRoute.post(EXCHANGE + "/bind", this::bind),
        HttpRoute.post(EXCHANGE + "/unbind", this::unbind));
  }

  private WebResponse create(WebRequest request) {
    Exchange exchange = request.json(ExchangeBody.class).in(host(request));
    return result(request.call(() -> declarations.createExchange(request.context(), exchange)));
  }

  private WebResponse delete(WebRequest request) {
    request.call(() ->
        declarations.deleteExchange(request.context(), host(request), request.path("exchange")));
    return WebResponse.noContent();
  }

  private WebResponse bind(WebRequest request) {
    return result(request.call(() -> declarations.bind(request.context(), binding(request))));
  }

  private WebResponse unbind(WebRequest request) {
    return result(request.call(() -> declarations.unbind(request.context(), binding(request))));
  }

  private static BindingRequest binding(WebRequest request) {
    return BindingRequest.newBuilder()
        .setVirtualHost(host(request))
        .setExchange(request.path("exchange"))
        .setBinding(request.json(BindingBody.class).binding())
        .build();
  }

  private static String host(WebRequest request) {
    request.allowQuery("vhost");
    return request.query("vhost").orElse("");
  }

  private static WebResponse result(ExchangeChangeResponse response) {
    return WebResponse.json(new Result(response.getChanged()));
  }
}
