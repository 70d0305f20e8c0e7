package dev.funes.kafka.transport;

import dev.funes.kafka.api.ClientSoftware;
import dev.funes.kafka.api.KafkaApi;
import dev.funes.kafka.api.KafkaRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The APIs that the listener serves, including ApiVersions, which advertises them, and SASL. */
final class ApiTable {
  private static final String TRANSACTION_FEATURE = "transaction.version";

  /** The protocol of KIP-890, in which every transaction has its own epoch. */
  private static final short TRANSACTION_VERSION = 2;

  private static final String SHARE_FEATURE = "share.version";

  /** Includes dead-letter topics (KIP-1191). */
  private static final short SHARE_VERSION = 2;

  private static final String METADATA_FEATURE = "metadata.version";

  /** 4.0-IV3, the release of the transaction protocol above. Tools show it as Kafka's version. */
  private static final short METADATA_VERSION = 25;

  /** Clients keep the features with the greatest epoch, so raise it when a feature changes. */
  private static final long FEATURES_EPOCH = 18;

  /** Tests whether a client has reached the node that it expects (KIP-1242). */
  @FunctionalInterface
  interface Identity {
    boolean matches(String clusterId, int nodeId);
  }

  private final Identity identity;
  private final Map<Short, KafkaApi> byKey = new TreeMap<>();

  ApiTable(List<KafkaApi> apis, Identity identity) {
    this.identity = identity;
    add(KafkaApi.of(ApiKeys.API_VERSIONS, 0, 5, ApiVersionsRequestData.class, this::apiVersions));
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

  private CompletableFuture<ApiVersionsResponseData> apiVersions(
      KafkaRequest request, ApiVersionsRequestData data) {
    Errors error = checkIdentity(data.clusterId(), data.nodeId());
    if (error != Errors.NONE) {
      return CompletableFuture.completedFuture(
          new ApiVersionsResponseData().setErrorCode(error.code()));
    }
    if (!data.clientSoftwareName().isEmpty()) {
      ClientSoftware.markNamed(request);
    }
    ApiVersionsResponseData response = versions(Errors.NONE);
    response.setFinalizedFeaturesEpoch(FEATURES_EPOCH);
    addFeature(response, TRANSACTION_FEATURE, TRANSACTION_VERSION);
    addFeature(response, METADATA_FEATURE, METADATA_VERSION);
    addFeature(response, SHARE_FEATURE, SHARE_VERSION);
    return CompletableFuture.completedFuture(response);
  }

  private Errors checkIdentity(@Nullable String clusterId, int nodeId) {
    if ((clusterId == null) != (nodeId == -1)) {
      return Errors.INVALID_REQUEST;
    }
    return clusterId == null || identity.matches(clusterId, nodeId)
        ? Errors.NONE
        : Errors.REBOOTSTRAP_REQUIRED;
  }

  private static void addFeature(ApiVersionsResponseData response, String name, short version) {
    response
        .supportedFeatures()
        .add(new SupportedFeatureKey().setName(name).setMinVersion(version).setMaxVersion(version));
    response
        .finalizedFeatures()
        .add(
            new FinalizedFeatureKey()
                .setName(name)
                .setMinVersionLevel(version)
                .setMaxVersionLevel(version));
  }

  private static KafkaLogin login(KafkaRequest request) {
    return ((KafkaCall) request).login();
  }

  private void add(KafkaApi api) {
    if (byKey.put(api.key().id, api) != null) {
      throw new IllegalArgumentException("expected one handler for " + api.key());
    }
  }
}
