package dev.funes.http.transport;

import java.time.Duration;

/**
 * The limits of the transport.
 *
 * @param bufferedBytesMax the request bodies that all connections hold together, with their parsed
 *     JSON
 * @param idle the time that a connection may wait between two requests
 * @param head the time from the first byte of a request to the end of its headers
 * @param body the time for a request body, and for a client to read one part of a response
 * @param keepAlive the interval of the comments in an event stream
 */
public record HttpLimits(
    long bufferedBytesMax, Duration idle, Duration head, Duration body, Duration keepAlive) {
  static final int LINE_BYTES_MAX = 32 << 10;
  static final int HEADER_BYTES_MAX = 32 << 10;
  static final int BODY_BYTES_MAX = 4 << 20;

  /** For routes that need no credentials. It has space for the largest token. */
  static final int PUBLIC_BODY_BYTES_MAX = 16 << 10;

  /** The responses that wait for slow clients. Above it, the worst of them are disconnected. */
  static final int RESPONSE_BYTES_MAX = 128 << 20;

  /** The idle time is longer than that of common load balancers, so that they close first. */
  public static final HttpLimits DEFAULTS =
      new HttpLimits(
          64 << 20,
          Duration.ofMinutes(2),
          Duration.ofSeconds(30),
          Duration.ofSeconds(60),
          Duration.ofSeconds(15));
}
