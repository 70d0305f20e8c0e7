package dev.funes.broker;

import dev.funes.proto.v1.DescribeExchangeRequest;
import dev.funes.proto.v1.DescribeExchangeResponse;
import dev.funes.proto.v1.ListExchangesRequest;
import dev.funes.proto.v1.ListExchangesResponse;
import java.util.concurrent.CompletableFuture;

/** Shows exchanges and bindings. {@code exchange.proto} describes the messages. */
public interface ExchangeApi {
  CompletableFuture<ListExchangesResponse> list(
      RequestContext context, ListExchangesRequest request);

  CompletableFuture<DescribeExchangeResponse> describe(
      RequestContext context, DescribeExchangeRequest request);
}
