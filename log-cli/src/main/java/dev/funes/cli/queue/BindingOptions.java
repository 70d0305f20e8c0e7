package dev.funes.cli.queue;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.NewBinding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that identify a binding. */
final class BindingOptions {
  @Option(names = "--queue", paramLabel = "QUEUE", description = "The destination queue.")
  private @Nullable String queue;

  @Option(
      names = "--to-exchange",
      paramLabel = "EXCHANGE",
      description = "The destination exchange.")
  private @Nullable String toExchange;

  @Option(
      names = "--routing-key",
      paramLabel = "KEY",
      description = "The routing key or pattern. Default: empty.")
  private String routingKey = "";

  @Option(
      names = "--argument",
      paramLabel = "NAME=VALUE",
      description = "For a headers exchange: a header to match, or x-match. Repeatable.")
  private Map<String, String> arguments = new LinkedHashMap<>();

  @Option(
      names = "--present-header",
      paramLabel = "NAME",
      description = "For a headers exchange: a header that matches with any value. Repeatable.")
  private List<String> presentHeaders = new ArrayList<>();

  NewBinding from(ExchangeArgument source) {
    if ((queue == null) == (toExchange == null)) {
      throw new CommandFailure(ExitCode.USAGE, "specify either --queue or --to-exchange");
    }
    NewBinding binding =
        queue != null
            ? NewBinding.toQueue(source.name, queue)
            : NewBinding.toExchange(source.name, Objects.requireNonNull(toExchange));
    return binding
        .withVirtualHost(source.virtualHost)
        .withRoutingKey(routingKey)
        .withArguments(arguments)
        .withPresentHeaders(presentHeaders);
  }

  String destination() {
    return queue != null ? "queue " + queue : "exchange " + toExchange;
  }
}
