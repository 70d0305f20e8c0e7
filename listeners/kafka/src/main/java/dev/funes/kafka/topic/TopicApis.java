package dev.funes.kafka.topic;

import dev.funes.broker.ListenerContext;
import dev.funes.kafka.api.KafkaApi;
import java.util.List;

/** Lists the APIs of this package. */
public final class TopicApis {
  private TopicApis() {}

  public static List<KafkaApi> of(ListenerContext node) {
    return List.of();
  }
}
