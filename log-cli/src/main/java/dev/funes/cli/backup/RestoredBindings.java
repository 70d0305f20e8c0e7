package dev.funes.cli.backup;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.NewBinding;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.BindingRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.StoredBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The bindings that were deleted with the queues of a restore. Not thread-safe. */
final class RestoredBindings {
  private final List<BindingRequest> bindings = new ArrayList<>();
  private int denied;

  RestoredBindings(Catalog catalog, List<QueueInBackup> queues) {
    queues.stream()
        .flatMap(queue -> Stream.ofNullable(catalog.get(queue.stored().getQueueId())))
        .flatMap(queue -> catalog.children(queue).stream())
        .filter(entry -> entry.key().kind() == CatalogKind.BINDING)
        .map(ExchangeEntries::binding)
        .filter(stored -> !stored.hasSubscriber())
        .forEach(stored -> add(catalog, stored));
  }

  private void add(Catalog catalog, StoredBinding stored) {
    Exchange source =
        ExchangeEntries.exchange(
            requireNonNull(catalog.get(CatalogKind.EXCHANGE, stored.getSourceTopic())));
    var request =
        BindingRequest.newBuilder()
            .setVirtualHost(source.getVirtualHost())
            .setExchange(source.getName());
    List<String> declarations = stored.getBinding().getTypedArgumentsList();
    if (declarations.isEmpty()) {
      bindings.add(request.setBinding(stored.getBinding()).build());
    }
    // A request takes one declaration of the arguments' types.
    declarations.forEach(typed ->
        bindings.add(
            request
                .setBinding(
                    stored.getBinding().toBuilder().clearTypedArguments().addTypedArguments(typed))
                .build()));
  }

  List<String> plan() {
    return bindings.stream().map(RestoredBindings::title).distinct().toList();
  }

  /** A binding that cannot be made does not keep the messages from their consumers. */
  void bind(Admin admin, Consumer<String> out) {
    for (BindingRequest each : bindings) {
      try {
        admin.exchanges().bind(NewBinding.parse(each.toByteArray()));
      } catch (FunesException e) {
        if (e.code() != ErrorCode.UNKNOWN_EXCHANGE && e.code() != ErrorCode.PERMISSION_DENIED) {
          throw e;
        }
        denied += e.code() == ErrorCode.PERMISSION_DENIED ? 1 : 0;
        out.accept(
            "left out: %s: %s; correct that, and run the command again with --queues"
                .formatted(title(each), e.getMessage()));
      }
    }
  }

  void requireAllowed() {
    if (denied > 0) {
      throw new CommandFailure(
          ExitCode.DENIED,
          "the queues are restored, but %d of their bindings are not; run the command again with --queues, as a user who may bind them"
              .formatted(denied));
    }
  }

  private static String title(BindingRequest request) {
    Binding binding = request.getBinding();
    return "binding of queue %s to exchange %s with key '%s'%s"
        .formatted(
            binding.getDestination(),
            request.getExchange(),
            binding.getRoutingKey(),
            binding.getArgumentsCount() == 0
                ? ""
                : " and arguments " + new TreeMap<>(binding.getArgumentsMap()));
  }
}
