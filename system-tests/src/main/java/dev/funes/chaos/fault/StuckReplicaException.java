package dev.funes.chaos.fault;

import java.io.IOException;

/** A replica did not recover after a fault, so no further fault can be injected. */
public final class StuckReplicaException extends IOException {
  private static final long serialVersionUID = 1;

  StuckReplicaException(String message) {
    super(message);
  }
}
