package dev.funes.stomp.frame;

import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import io.netty.handler.codec.stomp.StompCommand;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A frame from a client. The methods throw INVALID for a missing or malformed header.
 *
 * @param headers in their order; of a repeated name, the first value
 * @param heapBytes an estimate of the memory that the frame takes
 */
@SuppressWarnings("ArrayRecordComponent") // Frames are never compared.
public record ClientFrame(
    StompCommand command, Map<String, String> headers, byte[] body, int heapBytes) {
  public @Nullable String header(String name) {
    return headers.get(name);
  }

  public String required(String name) {
    String value = headers.get(name);
    if (value == null || value.isEmpty()) {
      throw StompRejections.invalid("%s requires the header '%s'".formatted(command, name));
    }
    return value;
  }

  /** Returns a header that names something for as long as the connection lasts. */
  public String identifier(String name) {
    String value = required(name);
    GatewayLimits.requireKey("the header '" + name + "'", value);
    return value;
  }

  /** Ignores case, because Python clients write {@code True}. */
  public boolean flag(String name, boolean absent) {
    String value = headers.get(name);
    if (value != null && !value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
      throw invalid(name, "true or false");
    }
    return value == null ? absent : Boolean.parseBoolean(value);
  }

  public GatewayException invalid(String name, String expected) {
    return StompRejections.invalid(
        "the header '%s' must be %s, was %s"
            .formatted(name, expected, StompRejections.quoted(headers.getOrDefault(name, ""))));
  }
}
