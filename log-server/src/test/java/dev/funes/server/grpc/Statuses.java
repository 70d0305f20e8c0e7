package dev.funes.server.grpc;

import dev.funes.broker.BrokerErrors;
import dev.funes.proto.v1.Error;
import dev.funes.proto.v1.ErrorCode;
import dev.funes.server.grpc.transport.ErrorMapping;

/** Reads the errors of failed calls. */
public final class Statuses {
  private Statuses() {}

  /** Returns INTERNAL if the status carries no error, as when the connection was lost. */
  public static Error error(Throwable failure) {
    Error error = ErrorMapping.detail(BrokerErrors.unwrap(failure));
    return error != null
        ? error
        : Error.newBuilder().setCode(ErrorCode.INTERNAL).setMessage(failure.toString()).build();
  }
}
