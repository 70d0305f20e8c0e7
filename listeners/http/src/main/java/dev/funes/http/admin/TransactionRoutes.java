package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.web.ErrorFieldNames;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.AbortTransactionRequest;
import dev.funes.proto.v1.DescribeTransactionRequest;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsResponse;
import dev.funes.proto.v1.TransactionState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The routes that list, describe and abort transactions. */
record TransactionRoutes(Broker broker) {
  static final List<TransactionState> INCOMPLETE =
      List.of(
          TransactionState.TRANSACTION_STATE_OPEN,
          TransactionState.TRANSACTION_STATE_COMMITTING,
          TransactionState.TRANSACTION_STATE_ABORTING);

  private static final Map<String, TransactionState> STATES =
      Stream.of(TransactionState.values())
          .filter(state -> state != TransactionState.UNRECOGNIZED && state.getNumber() > 0)
          .collect(Collectors.toUnmodifiableMap(ApiValues::name, state -> state));

  private static final String TRANSACTIONS = "/api/v1/transactions";
  private static final String TRANSACTION = TRANSACTIONS + "/{id}";

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.get(TRANSACTIONS, ErrorFieldNames.renamed(this::list)),
        HttpRoute.get(TRANSACTION, ErrorFieldNames.renamed(this::get)),
        HttpRoute.post(TRANSACTION + "/abort", ErrorFieldNames.renamed(this::abort)));
  }

  private WebResponse list(WebRequest request) {
    request.allowQuery("prefix", "state", "offset", "limit");
    ListQuery listing = ListQuery.of(request);
    // A list has a limit. The second one keeps idle ids from crowding out an open transaction.
    List<List<TransactionState>> parts =
        InputChecks.oneOf(request, "state", STATES.keySet())
            .map(STATES::get)
            .map(state -> List.of(List.of(state)))
            .orElse(List.of(List.of(), INCOMPLETE));
    Map<String, TransactionResponses.Summary> found = new TreeMap<>();
    boolean truncated = false;
    for (List<TransactionState> states : parts) {
      ListTransactionsRequest list =
          ListTransactionsRequest.newBuilder()
              .addAllStates(states)
              .setIdPrefix(request.query("prefix").orElse(""))
              .build();
      ListTransactionsResponse part =
          request.call(() -> broker.transactions().list(request.context(), list));
      part.getTransactionsList()
          .forEach(
              each -> found.put(each.getTransactionalId(), TransactionResponses.Summary.of(each)));
      truncated |= part.getTruncated();
    }
    List<TransactionResponses.Summary> sorted =
        found.values().stream()
            .sorted(ListQuery.key(TransactionResponses.Summary::openMillis).comparator(true))
            .toList();
    return WebResponse.json(
        new TransactionResponses.Page(sorted.size(), truncated, listing.page(sorted)));
  }

  private WebResponse get(WebRequest request) {
    request.allowQuery();
    DescribeTransactionRequest describe =
        DescribeTransactionRequest.newBuilder().setTransactionalId(request.path("id")).build();
    return WebResponse.json(
        TransactionResponses.Details.of(
            request.call(() -> broker.transactions().describe(request.context(), describe))));
  }

  private WebResponse abort(WebRequest request) {
    request.allowQuery("number");
    InputChecks.requireNoBody(request);
    AbortTransactionRequest abort =
        AbortTransactionRequest.newBuilder()
            .setTransactionalId(request.path("id"))
            .setNumber(request.queryLong("number", 1, Long.MAX_VALUE, 0))
            .build();
    return WebResponse.json(
        TransactionResponses.Summary.of(
            request
                .call(() -> broker.transactions().abort(request.context(), abort))
                .getTransaction()));
  }
}
