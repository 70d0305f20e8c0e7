package dev.funes.client;

import dev.funes.proto.v1.AbortTransactionRequest;
import dev.funes.proto.v1.DescribeTransactionRequest;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsResponse;
import dev.funes.proto.v1.TransactionServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Lists, describes and aborts the transactions of Funes and Kafka clients. Obtain it from {@link
 * Admin#transactions}. Thread-safe.
 */
public final class TransactionAdmin {
  private final UnaryCalls calls;

  TransactionAdmin(UnaryCalls calls) {
    this.calls = calls;
  }

  /** Returns every transactional id that the principal may describe, sorted by its UTF-8 bytes. */
  public List<TransactionInfo> list() {
    return list(Set.of(), "", Duration.ZERO);
  }

  /**
   * Like {@link #list()}, but returns only the ids that match every filter.
   *
   * @param states the states to include; empty means all
   * @param idPrefix the start of the id; empty means all
   * @param openForMin the minimum of {@link TransactionInfo#openFor}; zero means all
   * @throws IllegalArgumentException if the states include UNKNOWN
   */
  public List<TransactionInfo> list(
      Set<TransactionState> states, String idPrefix, Duration openForMin) {
    if (states.contains(TransactionState.UNKNOWN)) {
      throw new IllegalArgumentException("states: cannot filter by UNKNOWN");
    }
    ListTransactionsRequest.Builder request =
        ListTransactionsRequest.newBuilder()
            .setIdPrefix(idPrefix)
            .setOpenMillisMin(openForMin.toMillis());
    for (TransactionState state : states) {
      request.addStates(
          dev.funes.proto.v1.TransactionState.valueOf("TRANSACTION_STATE_" + state.name()));
    }
    List<TransactionInfo> all = new ArrayList<>();
    while (true) {
      ListTransactionsResponse page =
          calls.call(TransactionServiceGrpc.getListTransactionsMethod(), request.build());
      page.getTransactionsList().forEach(each -> all.add(new TransactionInfo(each)));
      if (!page.getTruncated() || page.getTransactionsCount() == 0) {
        return List.copyOf(all);
      }
      request.setAfter(all.get(all.size() - 1).transactionalId());
    }
  }

  /**
   * Returns the latest transaction of an id, with its participants.
   *
   * @throws FunesException UNKNOWN_TRANSACTIONAL_ID
   */
  public TransactionDetails describe(String transactionalId) {
    return new TransactionDetails(
        calls.call(
            TransactionServiceGrpc.getDescribeTransactionMethod(),
            DescribeTransactionRequest.newBuilder().setTransactionalId(transactionalId).build()));
  }

  /**
   * Aborts the transaction of an id that is open now. Its producer gets TRANSACTION_ABORTED, and
   * can begin another. This requires DESCRIBE on the id, and WRITE on the id or ALTER on the
   * cluster.
   *
   * @return the aborted transaction
   * @throws FunesException UNKNOWN_TRANSACTIONAL_ID; INVALID_TRANSACTION_STATE if no transaction is
   *     open
   */
  public TransactionInfo abort(String transactionalId) {
    TransactionInfo latest = describe(transactionalId).info();
    if (latest.state() != TransactionState.OPEN) {
      throw new FunesException(
          ErrorCode.INVALID_TRANSACTION_STATE,
          "transactional id %s has no open transaction; its state is %s"
              .formatted(transactionalId, latest.state().name().toLowerCase(Locale.ROOT)));
    }
    return abort(transactionalId, latest.number());
  }

  /**
   * Like {@link #abort(String)}, but aborts only the transaction with this {@link
   * TransactionInfo#number}, and does not require DESCRIBE. It also succeeds if that transaction is
   * the latest and is already aborted.
   *
   * @throws IllegalArgumentException if the number is less than 1
   */
  public TransactionInfo abort(String transactionalId, long number) {
    if (number < 1) {
      throw new IllegalArgumentException("number: " + number + " is less than 1");
    }
    AbortTransactionRequest request =
        AbortTransactionRequest.newBuilder()
            .setTransactionalId(transactionalId)
            .setNumber(number)
            .build();
    return new TransactionInfo(
        calls.call(TransactionServiceGrpc.getAbortTransactionMethod(), request).getTransaction());
  }
}
