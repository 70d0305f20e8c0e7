package dev.funes.server.grpc.transport;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.Isolation;

/** Converts the isolation of fetches and offset lookups. */
final class IsolationMessages {
  private IsolationMessages() {}

  /** Throws {@link BrokerException} for an unknown value. */
  static Isolation decode(dev.funes.proto.v1.Isolation message) {
    return switch (message) {
      case ISOLATION_READ_COMMITTED -> Isolation.READ_COMMITTED;
      case ISOLATION_READ_UNCOMMITTED -> Isolation.READ_UNCOMMITTED;
      case UNRECOGNIZED ->
          throw new BrokerException(
              BrokerErrors.invalid(
                  "isolation",
                  "isolation must be ISOLATION_READ_COMMITTED or ISOLATION_READ_UNCOMMITTED"));
    };
  }

  static dev.funes.proto.v1.Isolation encode(Isolation isolation) {
    return switch (isolation) {
      case READ_COMMITTED -> dev.funes.proto.v1.Isolation.ISOLATION_READ_COMMITTED;
      case READ_UNCOMMITTED -> dev.funes.proto.v1.Isolation.ISOLATION_READ_UNCOMMITTED;
    };
  }
}
