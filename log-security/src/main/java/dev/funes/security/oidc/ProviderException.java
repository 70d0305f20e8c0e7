package dev.funes.security.oidc;

/** A provider cannot be used. The message continues the provider's name, and may quote it. */
public final class ProviderException extends Exception {
  private static final long serialVersionUID = 1;

  private final boolean isOutage;

  ProviderException(boolean isOutage, String problem) {
    super(problem);
    this.isOutage = isOutage;
  }

  /** True if a later attempt may succeed; false if the provider or its client is set up wrongly. */
  public boolean isOutage() {
    return isOutage;
  }
}
