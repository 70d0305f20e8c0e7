package dev.funes.kafka;

import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.kafka.api.KafkaApi;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.classic.ClassicApis;
import dev.funes.kafka.cluster.ClusterApis;
import dev.funes.kafka.consumer.ConsumerApis;
import dev.funes.kafka.group.GroupApis;
import dev.funes.kafka.log.LogApis;
import dev.funes.kafka.security.SecurityApis;
import dev.funes.kafka.share.ShareApis;
import dev.funes.kafka.topic.TopicApis;
import dev.funes.kafka.transaction.TransactionApis;
import dev.funes.kafka.transport.KafkaServer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Serves the Kafka protocol on nodes that have a {@code kafka-port}. */
public final class KafkaListener implements Listener {
  @Override
  public String name() {
    return KafkaRequest.LISTENER;
  }

  @Override
  public Optional<Running> start(ListenerContext node) throws IOException {
    List<ListenerAddress> addresses = node.addresses(KafkaRequest.LISTENER);
    return addresses.isEmpty()
        ? Optional.empty()
        : Optional.of(KafkaServer.start(node, addresses, apis(node)));
  }

  @Override
  public void warmUp(String servers, String topic) {
    KafkaWarmUp.run(servers, topic);
  }

  private static List<KafkaApi> apis(ListenerContext node) {
    ShareApis share = ShareApis.of(node);
    return Stream.of(
            ClusterApis.of(node),
            LogApis.of(node),
            TopicApis.of(node, share.admin()),
            GroupApis.of(node, share.admin()),
            ClassicApis.of(node, share.admin()),
            ConsumerApis.of(node, share.admin()),
            share.apis(),
            TransactionApis.of(node),
            SecurityApis.of(node))
        .flatMap(List::stream)
        .toList();
  }
}
