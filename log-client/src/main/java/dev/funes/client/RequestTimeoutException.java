package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * Reports that no reply arrived in time. A late reply can still be retrieved by its correlation id,
 * with {@link Requester#await} or {@link Requester#find}.
 */
public final class RequestTimeoutException extends FunesException {
  private static final long serialVersionUID = 1L;

  private final String correlationId;
  private final transient @Nullable RecordPosition request;

  RequestTimeoutException(String correlationId, @Nullable RecordPosition request, String message) {
    super(ErrorCode.TIMEOUT, message);
    this.correlationId = correlationId;
    this.request = request;
  }

  /** Returns the correlation id of the request. */
  public String correlationId() {
    return correlationId;
  }

  /** Returns the position of the request record, or null if it is unknown. */
  public @Nullable RecordPosition request() {
    return request;
  }
}
