package dev.funes.kafka.log;

import dev.funes.broker.quota.ConnectionThrottle;
import dev.funes.kafka.api.FetchQuota;
import dev.funes.kafka.api.KafkaApi.Handler;
import dev.funes.kafka.api.KafkaRequest;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Charges Produce and Fetch to the principal's quota, and reports the delay in {@code
 * throttle_time_ms}, as in KIP-219. The connection itself delays the next Produce request.
 */
final class QuotaThrottling {
  private QuotaThrottling() {}

  static Handler<ProduceRequestData> produce(Handler<ProduceRequestData> handler) {
    return (request, data) -> {
      ConnectionThrottle throttle = request.context().produceThrottle();
      if (!throttle.isLimited()) {
        return handler.handle(request, data);
      }
      throttle.charge(
          data.topicData().stream()
              .flatMap(topic -> topic.partitionData().stream())
              .map(partition -> partition.records())
              .mapToLong(QuotaThrottling::sizeBytes)
              .sum());
      // The full delay, because a Java client adds it to the timeout of its requests in flight.
      return handler
          .handle(request, data)
          .thenApply(response ->
              ((ProduceResponseData) response).setThrottleTimeMs(throttle.delayMillis()));
    };
  }

  static Handler<FetchRequestData> fetch(Handler<FetchRequestData> handler) {
    return (request, data) -> fetch(handler, request, data);
  }

  private static CompletableFuture<? extends ApiMessage> fetch(
      Handler<FetchRequestData> handler, KafkaRequest request, FetchRequestData data) {
    ConnectionThrottle throttle = request.context().fetchThrottle();
    if (!throttle.isLimited()) {
      return handler.handle(request, data);
    }
    if (throttle.delayMillis() > 0) {
      return FetchQuota.pause(throttle).thenApply(new FetchResponseData()::setThrottleTimeMs);
    }
    data.setMaxBytes(throttle.responseBytesMax(data.maxBytes()));
    return handler
        .handle(request, data)
        .thenApply(response -> charge(throttle, (FetchResponseData) response));
  }

  private static FetchResponseData charge(ConnectionThrottle throttle, FetchResponseData response) {
    long bytes =
        response.responses().stream()
            .flatMap(topic -> topic.partitions().stream())
            .mapToLong(FetchResponse::recordsSize)
            .sum();
    return response.setThrottleTimeMs(FetchQuota.charge(throttle, bytes));
  }

  private static long sizeBytes(@Nullable BaseRecords records) {
    return records == null ? 0 : records.sizeInBytes();
  }
}
