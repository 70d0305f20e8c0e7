package dev.funes.client;

import com.google.protobuf.TextFormat;
import dev.funes.proto.v1.Rates;

/** Traffic between clients and the cluster, per second. Replication is not included. */
public final class ActivityRates {
  private final Rates message;

  ActivityRates(Rates message) {
    this.message = message;
  }

  public double producedRecords() {
    return message.getProducedRecords();
  }

  public double producedBytes() {
    return message.getProducedBytes();
  }

  public double fetchedRecords() {
    return message.getFetchedRecords();
  }

  public double fetchedBytes() {
    return message.getFetchedBytes();
  }

  /** Rejected appends and fetches, except routine responses such as a redirect to the leader. */
  public double errors() {
    return message.getErrors();
  }

  @Override
  public String toString() {
    return "ActivityRates["
        + TextFormat.printer().emittingSingleLine(true).printToString(message)
        + "]";
  }
}
