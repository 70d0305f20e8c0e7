package dev.funes.broker.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.proto.v1.Subscriber;
import dev.funes.replication.metadata.OfflineCatalog;
import java.util.List;
import org.junit.jupiter.api.Test;

class AttachedSubscribersTest {
  private static final CatalogKey EXCHANGE = CatalogKind.EXCHANGE.key("exchange.news");
  private static final CatalogKey QUEUE = CatalogKind.QUEUE.key("q");
  private static final ClusterView VIEW =
      ClusterView.empty(
          new Placement("test", List.of(new NodeEndpoint(new NodeId(1), "host", 1, 2)), 1, 1));

  @Test
  void aSubscriberOutlivesItsQueueButNotItsExchange() {
    StoredBinding old =
        binding().setSubscriber(Subscriber.newBuilder().setId("s").setQueue("q")).build();
    CatalogKey key = ExchangeEntries.key(old);
    Catalog before = catalog(old);
    assertThat(without(before, QUEUE).get(key)).isNull();

    List<CatalogChange> changes = AttachedSubscribers.plan(before);
    assertThat(changes).hasSize(1);
    Catalog after = OfflineCatalog.changed(VIEW, before, changes.getFirst());

    StoredBinding.Builder expected = old.toBuilder();
    expected.getSubscriberBuilder().setQueueId(before.get(QUEUE).id());
    assertThat(ExchangeEntries.binding(after.get(key))).isEqualTo(expected.build());
    assertThat(AttachedSubscribers.plan(after)).isEmpty();
    assertThat(without(after, QUEUE).get(key)).isNotNull();
    assertThat(without(after, EXCHANGE).get(key)).isNull();
  }

  @Test
  void otherBindingsAreNotTouched() {
    for (StoredBinding.Builder binding :
        List.of(
            binding(),
            binding().setSubscriber(Subscriber.newBuilder().setQueue("q").setQueueId(0)),
            binding().setSubscriber(Subscriber.newBuilder().setUrl("http://localhost")))) {
      assertThat(AttachedSubscribers.plan(catalog(binding.build()))).isEmpty();
    }
  }

  private static StoredBinding.Builder binding() {
    return StoredBinding.newBuilder()
        .setSourceTopic(EXCHANGE.name())
        .setBinding(
            Binding.newBuilder()
                .setDestinationType(Binding.DestinationType.QUEUE)
                .setDestination("q")
                .setResource("q"));
  }

  private static Catalog catalog(StoredBinding binding) {
    return OfflineCatalog.changed(
        VIEW,
        Catalog.EMPTY,
        CatalogChange.NONE
            .put(EXCHANGE, CatalogChange.ABSENT, new byte[0])
            .put(QUEUE, CatalogChange.ABSENT, new byte[0])
            .put(
                ExchangeEntries.key(binding),
                CatalogChange.ABSENT,
                binding.toByteArray(),
                0,
                List.of(EXCHANGE, QUEUE)));
  }

  private static Catalog without(Catalog catalog, CatalogKey key) {
    return OfflineCatalog.changed(VIEW, catalog, CatalogChange.NONE.delete(key, CatalogChange.ANY));
  }
}
