package dev.funes.broker;

/**
 * Carries a {@link BrokerError} to the code that sends the response. It reports a rejected request
 * and not a fault of the node, so it has no stack trace.
 */
public final class BrokerException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient BrokerError error;

  public BrokerException(BrokerError error) {
    super(error.message(), null, false, false);
    this.error = error;
  }

  public BrokerError error() {
    return error;
  }
}
