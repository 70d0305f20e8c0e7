package dev.funes.broker;

import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.AbortTransactionRequest;
import dev.funes.proto.v1.AbortTransactionResponse;
import dev.funes.proto.v1.DescribeTransactionRequest;
import dev.funes.proto.v1.DescribeTransactionResponse;
import dev.funes.proto.v1.EndTransactionRequest;
import dev.funes.proto.v1.EndTransactionResponse;
import dev.funes.proto.v1.ExtendTransactionRequest;
import dev.funes.proto.v1.ExtendTransactionResponse;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.InitTransactionsResponse;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsResponse;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * The transaction coordinator. transaction.proto describes the messages. The coordinator of a
 * transactional id is the leader of the data Raft group that the id hashes to. A request that may
 * not be forwarded fails on any other node with NOT_LEADER, or UNAVAILABLE if no leader is known.
 *
 * <p>A producer's calls can be repeated after UNKNOWN_OUTCOME, UNAVAILABLE, RETRY, DISK_FULL and
 * TRANSACTION_ENDING. These errors change nothing:
 *
 * <ul>
 *   <li>INVALID_ARGUMENT, with the field {@code transactional_id}, {@code timeout_millis}, {@code
 *       group} or {@code feature_level}, among others;
 *   <li>PERMISSION_DENIED, with the field {@code transactional_id}, {@code topic} or {@code group};
 *   <li>LIMIT_EXCEEDED: too many participants or transactional ids;
 *   <li>UNKNOWN_TRANSACTIONAL_ID: the id is unknown, or the producer id is not its own;
 *   <li>PRODUCER_FENCED: another instance has taken the id over, or the epoch is outdated;
 *   <li>TRANSACTION_ABORTED: a timeout or an operator raised the epoch. The producer continues by
 *       calling {@link #init} with its previous producer id and epoch;
 *   <li>INVALID_TRANSACTION_STATE: the request does not fit the state, as a commit after an abort.
 * </ul>
 */
public interface TransactionApi {
  /** The most ids in one response of {@link #list}. */
  int LIST_LIMIT_MAX = 1_000;

  /**
   * The result of adding partitions.
   *
   * @param number identifies the transaction; 0 if there are errors or no partitions
   * @param errors the partitions that do not exist or may not be written. If there are any, no
   *     partition was added
   */
  record Added(long number, Map<NamedPartition, BrokerError> errors) {}

  /**
   * Returns the Raft group whose leader coordinates the id. Requires DESCRIBE on the id, which need
   * not exist.
   */
  CompletableFuture<RaftGroupId> locate(RequestContext context, String transactionalId);

  /** True if this node presumably coordinates the id, so that requests for it stay on this node. */
  boolean coordinates(String transactionalId);

  /** Completes once every participant knows how the previous transaction ended. */
  CompletableFuture<InitTransactionsResponse> init(
      RequestContext context, InitTransactionsRequest request);

  /**
   * Adds all of the partitions or none, and begins a transaction if none is open. Never forwarded.
   */
  CompletableFuture<Added> addPartitions(
      RequestContext context, TransactionalProducer producer, List<NamedPartition> partitions);

  /**
   * Adds a consumer group, and begins a transaction if none is open. Returns the transaction's
   * number. Never forwarded.
   */
  CompletableFuture<Long> addGroup(
      RequestContext context, TransactionalProducer producer, String group);

  /**
   * Ends the transaction and raises the epoch, as the native API and KIP-890 do. Completes when the
   * participants know the decision, or shortly after it was stored if one of them is slow.
   */
  CompletableFuture<EndTransactionResponse> end(
      RequestContext context, EndTransactionRequest request);

  /**
   * Ends the transaction by the rules of Kafka's older protocol: the epoch stays, and a request
   * without a transaction fails unless it repeats the last decision. Never forwarded.
   *
   * <p>Such a request does not say which transaction it means, so a delayed one could end a later
   * transaction. The caller therefore names one. If another is open, nothing changes and the result
   * is the number of that one. Otherwise the result is empty.
   *
   * @param number 0 matches no transaction, and a negative number matches any
   */
  CompletableFuture<OptionalLong> endKeepingEpoch(
      RequestContext context, TransactionalProducer producer, boolean commit, long number);

  /**
   * Lists the ids of the whole cluster, or only those that this node coordinates if the request may
   * not be forwarded.
   */
  CompletableFuture<ListTransactionsResponse> list(
      RequestContext context, ListTransactionsRequest request);

  CompletableFuture<DescribeTransactionResponse> describe(
      RequestContext context, DescribeTransactionRequest request);

  /**
   * Raises the id's timeout until its next {@link #init}, for the node's own transactions. It
   * checks no permissions.
   */
  CompletableFuture<ExtendTransactionResponse> extend(ExtendTransactionRequest request);

  /** Requires WRITE on the id or ALTER on the cluster. */
  CompletableFuture<AbortTransactionResponse> abort(
      RequestContext context, AbortTransactionRequest request);

  /** The most ids in the response to this request. */
  static int listLimit(ListTransactionsRequest request) {
    return request.getLimit() == 0 ? LIST_LIMIT_MAX : request.getLimit();
  }
}
