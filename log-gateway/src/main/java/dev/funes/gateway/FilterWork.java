package dev.funes.gateway;

/** Limits the work of all filter policies for one message. Not thread-safe. */
public final class FilterWork {
  public static final int STEPS_MAX = 500_000;

  private long steps;

  /** Returns one of several equal parts of the budget. */
  public static FilterWork share(int parts) {
    FilterWork work = new FilterWork();
    work.steps = (long) STEPS_MAX - STEPS_MAX / parts;
    return work;
  }

  /** Throws LIMIT instead of exceeding {@link #STEPS_MAX}. */
  void charge(long more) {
    steps += more;
    if (steps > STEPS_MAX) {
      throw new GatewayException(
          GatewayException.Kind.LIMIT,
          "the filter policies of a topic must not take more than %d steps for one message; send smaller arrays, or use fewer conditions"
              .formatted(STEPS_MAX));
    }
  }
}
