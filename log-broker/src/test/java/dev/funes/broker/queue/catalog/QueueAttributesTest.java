package dev.funes.broker.queue.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.proto.v1.AlterQueueRequest;
import dev.funes.proto.v1.Queue;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QueueAttributesTest {
  private static final Queue QUEUE =
      Queue.newBuilder().putAttributes("a", "1").putAttributes("gateway.name", "q").build();

  @Test
  void attributesChangeWithinTheirLimitsExceptThoseOfADeclaration() {
    assertThat(
            alter(AlterQueueRequest.newBuilder().putAttributes("b", "2").addRemovedAttributes("a")))
        .isEqualTo(Map.of("b", "2", "gateway.name", "q"));
    assertThatThrownBy(
            () -> alter(AlterQueueRequest.newBuilder().putAttributes("gateway.expires", "1")))
        .hasMessageContaining("gateway.");
    assertThatThrownBy(
            () -> alter(AlterQueueRequest.newBuilder().addRemovedAttributes("gateway.name")))
        .hasMessageContaining("gateway.");
    assertThatThrownBy(() ->
            alter(
                AlterQueueRequest.newBuilder()
                    .putAttributes("b", "x".repeat(QueueRules.ATTRIBUTE_BYTES_MAX - 1))))
        .hasMessageContaining("at most 16384 bytes");
  }

  private static Map<String, String> alter(AlterQueueRequest.Builder request) {
    return QueueRules.withAttributes(QUEUE, request.build()).getAttributesMap();
  }
}
