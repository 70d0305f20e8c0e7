package dev.funes.kafka.consumer;

import dev.funes.broker.ListenerContext;
import dev.funes.kafka.api.KafkaApi;
import java.util.List;

/** Lists the APIs of this package. */
public final class ConsumerApis {
  private ConsumerApis() {}

  public static List<KafkaApi> of(ListenerContext node) {
    return List.of();
  }
}
