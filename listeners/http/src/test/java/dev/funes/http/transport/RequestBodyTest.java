package dev.funes.http.transport;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RequestBodyTest {
  private final HttpTransport transport =
      new HttpTransport(
          null, null, null, HttpLimits.DEFAULTS, null, new AtomicLong(), null, null, null, null);

  @Test
  void aSmallBodyIsReadWhenLargeOnesHaveFilledTheNode() {
    body().reserve(64 << 20);
    try (RequestBody greedy = body()) {
      assertThatThrownBy(() -> greedy.reserve(1 << 20)).hasMessageContaining("request bodies");
    }

    RequestBody modest = body();
    modest.reserve(64 << 10);
    assertThatThrownBy(() -> modest.reserve(1)).hasMessageContaining("request bodies");
  }

  private RequestBody body() {
    return new RequestBody(transport, -1, HttpLimits.BODY_BYTES_MAX);
  }
}
