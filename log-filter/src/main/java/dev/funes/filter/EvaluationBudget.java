package dev.funes.filter;

/**
 * Limits the cost of evaluating one record, measured roughly in bytes processed. A value is charged
 * at each use, and a regular expression by its size and the text length. Not thread-safe.
 */
final class EvaluationBudget {
  /** The limit per record, which takes about a second. */
  static final long COST_MAX = 128L << 20;

  private long left;

  void refill() {
    refill(COST_MAX);
  }

  void refill(long cost) {
    left = cost;
  }

  /** Throws if the budget is exhausted. It stays exhausted even if CEL absorbs the exception. */
  void charge(long cost) {
    left -= cost;
    if (left < 0) {
      throw new FilterCostException("the expression exceeds the cost limit");
    }
  }

  boolean isExhausted() {
    return left < 0;
  }
}
