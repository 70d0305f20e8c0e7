package dev.funes.http.management;

import static dev.funes.http.management.ManagementRoutes.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.gateway.ArgumentTable;
import dev.funes.gateway.DeclarationArguments;
import dev.funes.gateway.ExchangeSpec;
import dev.funes.gateway.ExchangeTypes;
import dev.funes.gateway.RabbitJson;
import dev.funes.http.management.ManagementQuery.Named;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.BindingPage;
import dev.funes.proto.v1.DescribeExchangeRequest;
import dev.funes.proto.v1.DescribeExchangeResponse;
import dev.funes.proto.v1.Exchange;

/** Lists, declares and deletes exchanges. */
final class ExchangeResource {
  static final String PATH = "exchanges/{vhost}/{exchange}";

  private ExchangeResource() {}

  static void addTo(ManagementRoutes routes) {
    routes.query("exchanges", ExchangeResource::list);
    routes.query("exchanges/{vhost}", ExchangeResource::list);
    routes.item(PATH, ExchangeResource::details);
    routes.add("PUT", PATH, ExchangeResource::declare);
    routes.add("DELETE", PATH, ExchangeResource::delete);
  }

  /** Returns the exchange in the path, or rejects the request if there is none. */
  static Exchange existing(ManagementCall call) {
    return call.visible()
        .exchange(call.host(), call.exchange("exchange"))
        .orElseThrow(ManagementErrors::notFound);
  }

  static ObjectNode json(Exchange exchange) {
    String routing = ExchangeTypes.name(exchange.toBuilder().clearDelayed().build());
    ObjectNode arguments = object();
    if (exchange.getDelayed()) {
      arguments.put("x-delayed-type", routing);
    }
    if (exchange.hasAlternateExchange()) {
      arguments.put(DeclarationArguments.ALTERNATE_EXCHANGE, exchange.getAlternateExchange());
    }
    if (exchange.hasHashHeader()) {
      arguments.put("hash-header", exchange.getHashHeader());
    }
    if (exchange.hasHashProperty()) {
      arguments.put("hash-property", exchange.getHashProperty());
    }
    ArgumentTable.parse(exchange.getOtherArguments())
        .ifPresent(others -> arguments.setAll(others.json()));
    return object()
        .put("name", exchange.getName())
        .put("vhost", exchange.getVirtualHost())
        .put("type", exchange.getDelayed() ? ExchangeTypes.DELAYED : routing)
        .put("durable", exchange.getDurable())
        .put("auto_delete", exchange.getAutoDelete())
        .put("internal", exchange.getInternal())
        .set("arguments", arguments);
  }

  private static JsonNode list(ManagementCall call, ManagementQuery query) {
    return query.list(
        call.visible().exchanges().stream()
            .map(each -> new Named<>(each.getVirtualHost(), each.getName(), each))
            .toList(),
        page -> page.stream().map(each -> PolicyResource.exchange(call, each)).toList());
  }

  private static ObjectNode details(ManagementCall call) {
    Exchange exchange = existing(call);
    if (!exchange.getDelayed()) {
      return PolicyResource.exchange(call, exchange);
    }
    WebRequest request = call.request();
    var describe =
        DescribeExchangeRequest.newBuilder()
            .setVirtualHost(call.host())
            .setName(exchange.getName())
            .setBindingPage(BindingPage.getDefaultInstance());
    DescribeExchangeResponse found =
        request.call(() ->
            call.node().broker().exchanges().describe(call.context(call.host()), describe.build()));
    return found.getIncomplete()
        ? PolicyResource.exchange(call, exchange)
        : PolicyResource.exchange(call, exchange).put("messages_delayed", found.getScheduled());
  }

  private static WebResponse declare(ManagementCall call) {
    ExchangeSpec exchange =
        RabbitJson.exchange(call.host(), call.exchange("exchange"), call.body());
    boolean isNew = call.visible().isNewExchange(call.host(), exchange.name());
    call.run(client -> client.declareExchange(exchange));
    return ManagementRoutes.declared(isNew);
  }

  private static WebResponse delete(ManagementCall call) {
    String name = existing(call).getName();
    call.run(client -> client.deleteExchange(name, call.request().queryFlag("if-unused")));
    return WebResponse.noContent();
  }
}
