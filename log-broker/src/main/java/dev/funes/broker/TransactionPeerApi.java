package dev.funes.broker;

import dev.funes.proto.v1.CloseSlotsRequest;
import dev.funes.proto.v1.CloseSlotsResponse;
import dev.funes.proto.v1.EnlistRequest;
import dev.funes.proto.v1.EnlistResponse;
import dev.funes.proto.v1.ExtendTransactionRequest;
import dev.funes.proto.v1.ExtendTransactionResponse;
import dev.funes.proto.v1.ListRaftGroupTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsResponse;
import java.util.concurrent.CompletableFuture;

/**
 * The calls about transactions that other nodes make; see transaction_peer.proto. They are not
 * authorized here, so a listener must offer them only to nodes.
 */
public interface TransactionPeerApi {
  CompletableFuture<EnlistResponse> enlist(EnlistRequest request);

  CompletableFuture<ExtendTransactionResponse> extend(ExtendTransactionRequest request);

  CompletableFuture<CloseSlotsResponse> closeSlots(CloseSlotsRequest request);

  CompletableFuture<ListTransactionsResponse> list(ListRaftGroupTransactionsRequest request);
}
