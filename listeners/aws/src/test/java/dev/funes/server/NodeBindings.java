package dev.funes.server;

import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.StoredBinding;
import java.util.List;

/** Stores bindings that SNS clients cannot create. */
public final class NodeBindings {
  private NodeBindings() {}

  /** The binding is deleted with either of its ends. */
  public static void add(FunesNode node, StoredBinding binding) {
    var ends =
        List.of(
            CatalogKind.EXCHANGE.key(binding.getSourceTopic()),
            ExchangeEntries.destination(binding.getBinding()));
    node.broker()
        .catalog()
        .change(
            CatalogChange.NONE.put(
                ExchangeEntries.key(binding), CatalogChange.ABSENT, binding.toByteArray(), 0, ends))
        .join();
  }
}
