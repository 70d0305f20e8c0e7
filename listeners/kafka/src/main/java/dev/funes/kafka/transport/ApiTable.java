package dev.funes.kafka.transport;

import dev.funes.kafka.api.KafkaApi;
import dev.funes.kafka.api.KafkaRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The APIs that the listener serves, including ApiVersions, which advertises them, and SASL. */
final class ApiTable {
  private final Map<Short, KafkaApi> byKey = new TreeMap<>();

  ApiTable(List<KafkaApi> apis) {
    add(
        KafkaApi.of(
            ApiKeys.API_VERSIONS,
            0,
            4,
            ApiVersionsRequestData.class,
            (_, _) -> CompletableFuture.completedFuture(versions(Errors.NONE))));
    add(
        KafkaApi.of(
            ApiKeys.SASL_HANDSHAKE,
            0,
            1,
            SaslHandshakeRequestData.class,
            (request, data) ->
                CompletableFuture.completedFuture(
                    login(request).handshake(request, data.mechanism()))));
    add(
        KafkaApi.of(
            ApiKeys.SASL_AUTHENTICATE,
            0,
            2,
            SaslAuthenticateRequestData.class,
            (request, data) -> login(request).authenticate(request, data.authBytes())));
    apis.forEach(this::add);
  }

  @Nullable KafkaApi find(short key, short version) {
    KafkaApi api = byKey.get(key);
    return api != null && api.supports(version) ? api : null;
  }

  ApiVersionsResponseData versions(Errors error) {
    ApiVersionsResponseData response = new ApiVersionsResponseData().setErrorCode(error.code());
    for (KafkaApi api : byKey.values()) {
      // librdkafka disables compression unless Produce is advertised from version 0.
      int min = api.key() == ApiKeys.PRODUCE ? 0 : api.minVersion();
      response
          .apiKeys()
          .add(
              new ApiVersion()
                  .setApiKey(api.key().id)
                  .setMinVersion((short) min)
                  .setMaxVersion((short) api.maxVersion()));
    }
    return response;
  }

  private static Login login(KafkaRequest request) {
    return ((Exchange) request).login();
  }

  private void add(KafkaApi api) {
    if (byKey.put(api.key().id, api) != null) {
      throw new IllegalArgumentException("expected one handler for " + api.key());
    }
  }
}
