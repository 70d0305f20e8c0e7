package dev.funes.kafka.transaction;

import dev.funes.proto.v1.TransactionState;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Kafka's names for the states of a transaction. */
final class StateNames {
  private static final Map<TransactionState, String> NAMES =
      Map.of(
          TransactionState.TRANSACTION_STATE_EMPTY, "Empty",
          TransactionState.TRANSACTION_STATE_OPEN, "Ongoing",
          TransactionState.TRANSACTION_STATE_COMMITTING, "PrepareCommit",
          TransactionState.TRANSACTION_STATE_ABORTING, "PrepareAbort",
          TransactionState.TRANSACTION_STATE_COMMITTED, "CompleteCommit",
          TransactionState.TRANSACTION_STATE_ABORTED, "CompleteAbort");

  /** Valid in a filter, although no transaction has these states. */
  private static final Set<String> UNUSED = Set.of("PrepareEpochFence", "Dead");

  private StateNames() {}

  static String of(TransactionState state) {
    return NAMES.getOrDefault(state, "Unknown");
  }

  static boolean isValid(String name) {
    return NAMES.containsValue(name) || UNUSED.contains(name);
  }

  static List<TransactionState> states(List<String> names) {
    return NAMES.keySet().stream().filter(state -> names.contains(of(state))).toList();
  }
}
