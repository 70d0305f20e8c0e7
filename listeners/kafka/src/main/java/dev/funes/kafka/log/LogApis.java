package dev.funes.kafka.log;

import dev.funes.broker.ListenerContext;
import dev.funes.kafka.api.KafkaApi;
import java.util.List;

/** Lists the APIs of this package. */
public final class LogApis {
  private LogApis() {}

  public static List<KafkaApi> of(ListenerContext node) {
    return List.of();
  }
}
