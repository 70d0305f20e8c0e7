package dev.funes.kafka.api;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** One Kafka API and the versions that its handler implements. Only these are advertised. */
public record KafkaApi(ApiKeys key, int minVersion, int maxVersion, Handler<ApiMessage> handler) {
  /**
   * Handles a request on the connection's event loop, so it must not block. The next request of the
   * connection starts when the future completes, or earlier on {@link KafkaRequest#proceed}.
   *
   * <p>An exception or a failed future becomes the API's error response, by {@link KafkaErrors}.
   */
  @FunctionalInterface
  public interface Handler<Q extends ApiMessage> {
    CompletableFuture<? extends ApiMessage> handle(KafkaRequest request, Q data);
  }

  public static <Q extends ApiMessage> KafkaApi of(
      ApiKeys key, int minVersion, int maxVersion, Class<Q> type, Handler<Q> handler) {
    return new KafkaApi(
        key, minVersion, maxVersion, (request, data) -> handler.handle(request, type.cast(data)));
  }

  public boolean supports(int version) {
    return version >= minVersion && version <= maxVersion;
  }
}
