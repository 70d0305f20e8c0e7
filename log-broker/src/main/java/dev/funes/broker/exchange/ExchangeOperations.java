package dev.funes.broker.exchange;

import dev.funes.broker.Authorizer;
import dev.funes.broker.BrokerException;
import dev.funes.broker.CatalogApi;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.Errors;
import dev.funes.broker.ExchangeApi;
import dev.funes.broker.PrintableText;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.DescribeExchangeRequest;
import dev.funes.proto.v1.DescribeExchangeResponse;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeSummary;
import dev.funes.proto.v1.ListExchangesRequest;
import dev.funes.proto.v1.ListExchangesResponse;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Shows a principal the exchanges and bindings that it may describe. Thread-safe. */
public final class ExchangeOperations implements ExchangeApi {
  private static final int PAGE_MAX = 1_000;
  private static final int SHOWN_LENGTH_MAX = 255;

  private final CatalogApi catalog;
  private final Authorizer authorizer;

  public ExchangeOperations(CatalogApi catalog, Authorizer authorizer) {
    this.catalog = catalog;
    this.authorizer = authorizer;
  }

  @Override
  public CompletableFuture<ListExchangesResponse> list(
      RequestContext context, ListExchangesRequest request) {
    return authorizer
        .ready(context)
        .thenCompose(_ -> catalog.sync())
        .thenApply(
            _ -> {
              Catalog current = catalog.current();
              var response = ListExchangesResponse.newBuilder();
              for (CatalogEntry entry : current.scan(CatalogKind.EXCHANGE, "")) {
                if (entry.name().compareTo(request.getAfterTopic()) <= 0
                    || !isVisible(context, Resource.topic(entry.name()))) {
                  continue;
                }
                if (response.getExchangesCount() == PAGE_MAX) {
                  return response.setMore(true).build();
                }
                response.addExchanges(summary(context, entry, bindings(context, current, entry)));
              }
              return response.build();
            });
  }

  @Override
  public CompletableFuture<DescribeExchangeResponse> describe(
      RequestContext context, DescribeExchangeRequest request) {
    String host =
        request.getVirtualHost().isEmpty()
            ? ResourceNames.DEFAULT_VIRTUAL_HOST
            : request.getVirtualHost();
    String topic = ResourceNames.exchangeTopic(host, request.getName());
    return authorizer
        .require(context, Operation.DESCRIBE, Resource.topic(topic))
        .thenCompose(_ -> catalog.sync())
        .thenApply(
            _ -> {
              Catalog current = catalog.current();
              CatalogEntry entry = current.get(CatalogKind.EXCHANGE, topic);
              if (entry == null) {
                throw unknown(host, request.getName());
              }
              List<Binding> bindings = bindings(context, current, entry);
              return DescribeExchangeResponse.newBuilder()
                  .setSummary(summary(context, entry, bindings))
                  .addAllBindings(
                      bindings.stream()
                          .sorted(
                              Comparator.comparing(Binding::getDestination)
                                  .thenComparing(Binding::getRoutingKey))
                          .limit(PAGE_MAX)
                          .toList())
                  .build();
            });
  }

  private ExchangeSummary summary(
      RequestContext context, CatalogEntry entry, List<Binding> bindings) {
    Exchange.Builder exchange = ExchangeEntries.exchange(entry).toBuilder().clearAttributes();
    if (exchange.hasAlternateExchange()) {
      String topic =
          ResourceNames.exchangeTopic(exchange.getVirtualHost(), exchange.getAlternateExchange());
      if (!isVisible(context, Resource.topic(topic))) {
        exchange.clearAlternateExchange();
      }
    }
    return ExchangeSummary.newBuilder()
        .setExchange(exchange)
        .setBindingCount(bindings.size())
        .build();
  }

  private List<Binding> bindings(RequestContext context, Catalog current, CatalogEntry exchange) {
    return ExchangeEntries.bindingsFrom(current, exchange.name()).stream()
        .map(entry -> ShownBindings.of(ExchangeEntries.binding(entry)))
        .filter(binding -> ShownBindings.isVisible(authorizer, context, binding))
        .toList();
  }

  private boolean isVisible(RequestContext context, Resource resource) {
    return authorizer.allows(context, Operation.DESCRIBE, resource);
  }

  private static BrokerException unknown(String host, String name) {
    String message =
        "exchange %s does not exist in virtual host %s"
            .formatted(
                PrintableText.of(name, SHOWN_LENGTH_MAX), PrintableText.of(host, SHOWN_LENGTH_MAX));
    return new BrokerException(Errors.of(ErrorCode.UNKNOWN_EXCHANGE, message).withField("name"));
  }
}
