package dev.funes.stomp.frame;

import dev.funes.gateway.GatewayException;

/** The errors that a client causes. Each becomes an ERROR frame, and ends the connection. */
public final class StompRejections {
  private StompRejections() {}

  public static GatewayException invalid(String reason) {
    return new GatewayException(GatewayException.Kind.INVALID, reason);
  }

  public static GatewayException unsupported(String feature) {
    return new GatewayException(
        GatewayException.Kind.UNSUPPORTED, "Funes does not support " + feature);
  }

  /** Quotes a client's text so that it is short and safe in a log. */
  public static String quoted(String text) {
    return "'" + GatewayException.shown(text) + "'";
  }
}
