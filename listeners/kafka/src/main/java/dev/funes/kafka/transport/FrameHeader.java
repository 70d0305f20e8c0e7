package dev.funes.kafka.transport;

import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** The start of a frame, which is enough to reject most bad input before the rest is read. */
record FrameHeader(int length, short apiKey, short version) {
  /** Of every request but Produce. */
  static final int LENGTH_MAX = (8 << 20) + (64 << 10);

  /** The default of Kafka's {@code socket.request.max.bytes}. */
  static final int PRODUCE_LENGTH_MAX = 100 << 20;

  /** A Produce request of up to this size gets an error response, not a closed connection. */
  static final int REJECTED_LENGTH_MAX = 256 << 20;

  /** API key, version and correlation id. */
  private static final int LENGTH_MIN = 8;

  /** The record type and major version of a TLS handshake. */
  private static final int TLS_PREFIX = 0x1603;

  static boolean isValidLength(int length) {
    return length >= LENGTH_MIN && length <= REJECTED_LENGTH_MAX;
  }

  /** Returns why the frame closes its connection; null if it is acceptable. */
  @Nullable String problem(ApiTable apis) {
    if (!isValidLength(length) || (length > LENGTH_MAX && !isProduce())) {
      return lengthProblem();
    }
    if (apiKey == ApiKeys.API_VERSIONS.id || apis.find(apiKey, version) != null) {
      return null;
    }
    return "version %d of API %s is not supported"
        .formatted(version, ApiKeys.hasId(apiKey) ? ApiKeys.forId(apiKey).name : apiKey);
  }

  boolean isProduce() {
    return apiKey == ApiKeys.PRODUCE.id;
  }

  private String lengthProblem() {
    if (length >>> Short.SIZE == TLS_PREFIX) {
      return "it started a TLS handshake, but this port is plaintext";
    }
    if (isCapital(length >>> 24) && isCapital(length >>> 16) && isCapital(length >>> 8)) {
      return "it sent text such as an HTTP request, but this port is for the Kafka protocol";
    }
    return "a request must have %d to %d bytes, or up to %d for Produce, has %d"
        .formatted(LENGTH_MIN, LENGTH_MAX, PRODUCE_LENGTH_MAX, length);
  }

  private static boolean isCapital(int lowByte) {
    return (byte) lowByte >= 'A' && (byte) lowByte <= 'Z';
  }
}
