package dev.funes.chaos.workload;

import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.Delivery;
import dev.funes.client.GroupOptions;
import dev.funes.client.RebalanceListener;
import dev.funes.client.Subscription;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Consumes with the group consumer of the Funes client. */
final class NativeSource implements ConsumerAdapter {
  private final Consumer consumer;

  NativeSource(WorkloadContext shared, String group, String clientId) {
    ClientConfig config =
        shared
            .access
            .user()
            .servers(shared.servers())
            .deliveryTimeout(shared.settings.deliveryTimeout())
            .build();
    GroupOptions options =
        GroupOptions.builder()
            .clientId(clientId)
            .delivery(Delivery.MANUAL)
            .sessionTimeout(MemberClient.SESSION)
            .pollIntervalMax(MemberClient.POLL_INTERVAL_MAX)
            .build();
    consumer = Consumer.open(config, group, options);
  }

  @Override
  public void subscribe(List<String> topics, Rebalances listener) {
    consumer.subscribe(
        Subscription.to(topics),
        new RebalanceListener() {
          @Override
          public void onAssigned(Consumer unused, Collection<TopicPartition> partitions) {
            listener.assigned(partitions);
          }

          @Override
          public void onRevoked(Consumer unused, Collection<TopicPartition> partitions) {
            listener.revoked(partitions);
          }

          @Override
          public void onLost(Consumer unused, Collection<TopicPartition> partitions) {
            listener.lost(partitions);
          }
        });
  }

  @Override
  public List<Polled> poll(Duration timeout) {
    return consumer.poll(timeout).stream()
        .map(each -> new Polled(each.topicPartition(), each.offset(), each.record().value()))
        .toList();
  }

  @Override
  public long position(TopicPartition partition) {
    return consumer.position(partition);
  }

  @Override
  public Map<TopicPartition, Long> startOffsets(Collection<TopicPartition> partitions) {
    return consumer.startOffsets();
  }

  @Override
  public void commit(Map<TopicPartition, Long> offsets) {
    consumer.commit(offsets);
  }

  @Override
  public long generation() {
    return consumer.generation();
  }

  @Override
  public void close() {
    consumer.close();
  }
}
