package dev.funes.broker.traffic;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.proto.v1.AppendSharedRequest;
import dev.funes.proto.v1.AppendSharedResponse;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Counts each batch of a shared append as produced to its topic. */
final class SharedAppendMeasurement
    implements BiConsumer<AppendSharedResponse, @Nullable Throwable> {
  private final AppendSharedRequest request;
  private final ListenerTraffic listener;
  private final long startNanos = System.nanoTime();

  SharedAppendMeasurement(AppendSharedRequest request, ListenerTraffic listener) {
    this.request = request;
    this.listener = listener;
  }

  @Override
  public void accept(AppendSharedResponse response, @Nullable Throwable failure) {
    long nanos = System.nanoTime() - startNanos;
    for (int i = 0; i < request.getTargetsCount(); i++) {
      AppendSharedRequest.Target target = request.getTargets(i);
      String topic = target.getTopic();
      if (failure != null) {
        listener.failed(TrafficDirection.PRODUCE, topic, BrokerErrors.from(failure).code());
        continue;
      }
      AppendSharedResponse.Result result = response.getResults(i);
      if (!result.getErrorCode().isEmpty()) {
        listener.failed(TrafficDirection.PRODUCE, topic, ErrorCode.valueOf(result.getErrorCode()));
      } else if (result.getDuplicate()) {
        listener.produced(topic, 0, 0, nanos);
      } else {
        listener.produced(topic, target.getIndexesCount(), target.getSizeBytes(), nanos);
      }
    }
  }
}
