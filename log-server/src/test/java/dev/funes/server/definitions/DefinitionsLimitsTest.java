package dev.funes.server.definitions;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.funes.broker.Broker;
import dev.funes.proto.v1.ApplyDefinitionsRequest;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DefinitionsLimitsTest {
  private final CompletableFuture<Object> stall = new CompletableFuture<>();
  private final Definitions definitions =
      new Definitions((Broker) stalling(Broker.class), Optional::empty);

  @Test
  void aLargeFileLeavesRoomForOnlyOneSmallFile() {
    int large = (1 << 20) + 1;
    var first = apply(large);
    assertThatThrownBy(() -> apply(large).cancel(false)).hasMessageContaining("busy");
    var second = apply(large - 1);
    assertThatThrownBy(() -> apply(1).cancel(false)).hasMessageContaining("busy");

    stall.completeExceptionally(new IllegalStateException("released"));

    assertThatThrownBy(CompletableFuture.allOf(first, second)::join)
        .hasMessageContaining("released");
    assertThatThrownBy(apply(large)::join).hasMessageContaining("released");
  }

  private CompletableFuture<?> apply(int bytes) {
    return definitions.apply(
        null,
        ApplyDefinitionsRequest.newBuilder().setFile(ByteString.copyFrom(new byte[bytes])).build());
  }

  /** Holds each request at its first use of the broker. */
  private Object stalling(Class<?> type) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (_, method, _) ->
            switch (method.getName()) {
              case "metrics" -> stalling(method.getReturnType());
              case "registry" -> new SimpleMeterRegistry();
              default -> stall.join();
            });
  }
}
