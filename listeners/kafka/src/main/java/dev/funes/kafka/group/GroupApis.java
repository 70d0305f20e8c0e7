package dev.funes.kafka.group;

import dev.funes.broker.ListenerContext;
import dev.funes.kafka.api.KafkaApi;
import java.util.List;

/** Lists the APIs of this package. */
public final class GroupApis {
  private GroupApis() {}

  public static List<KafkaApi> of(ListenerContext node) {
    return List.of();
  }
}
