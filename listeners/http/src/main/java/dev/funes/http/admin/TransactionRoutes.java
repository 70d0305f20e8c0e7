package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.web.Fields;
import dev.funes.http.web.Inputs;
import dev.funes.http.web.Request;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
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
          .collect(Collectors.toUnmodifiableMap(Values::name, state -> state));

  private static final String TRANSACTIONS = "/api/v1/transactions";
  private static final String TRANSACTION = TRANSACTIONS + "/{id}";

  List<Route> routes() {
    return List.of(
        Route.get(TRANSACTIONS, Fields.renamed(this::list)),
        Route.get(TRANSACTION, Fields.renamed(this::get)),
        Route.post(TRANSACTION + "/abort", Fields.renamed(this::abort)));
  }

  private Response list(Request request) {
    request.allowQuery("prefix", "state", "offset", "limit");
    Listing listing = Listing.of(request);
    // A list has a limit. The second one keeps idle ids from crowding out an open transaction.
    List<List<TransactionState>> parts =
        Inputs.oneOf(request, "state", STATES.keySet())
            .map(STATES::get)
            .map(state -> List.of(List.of(state)))
            .orElse(List.of(List.of(), INCOMPLETE));
    Map<String, TransactionJson.Summary> found = new TreeMap<>();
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
          .forEach(each -> found.put(each.getTransactionalId(), TransactionJson.Summary.of(each)));
      truncated |= part.getTruncated();
    }
    List<TransactionJson.Summary> sorted =
        found.values().stream()
            .sorted(Listing.key(TransactionJson.Summary::openMillis).comparator(true))
            .toList();
    return Response.json(new TransactionJson.Page(sorted.size(), truncated, listing.page(sorted)));
  }

  private Response get(Request request) {
    request.allowQuery();
    DescribeTransactionRequest describe =
        DescribeTransactionRequest.newBuilder().setTransactionalId(request.path("id")).build();
    return Response.json(
        TransactionJson.Details.of(
            request.call(() -> broker.transactions().describe(request.context(), describe))));
  }

  private Response abort(Request request) {
    request.allowQuery("number");
    Inputs.requireNoBody(request);
    AbortTransactionRequest abort =
        AbortTransactionRequest.newBuilder()
            .setTransactionalId(request.path("id"))
            .setNumber(request.queryLong("number", 1, Long.MAX_VALUE, 0))
            .build();
    return Response.json(
        TransactionJson.Summary.of(
            request
                .call(() -> broker.transactions().abort(request.context(), abort))
                .getTransaction()));
  }
}
