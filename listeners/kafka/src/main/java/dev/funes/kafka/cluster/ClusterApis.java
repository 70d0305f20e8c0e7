package dev.funes.kafka.cluster;

import dev.funes.broker.ListenerContext;
import dev.funes.kafka.api.KafkaApi;
import java.util.List;

/** Lists the APIs of this package. */
public final class ClusterApis {
  private ClusterApis() {}

  public static List<KafkaApi> of(ListenerContext node) {
    return List.of();
  }
}
