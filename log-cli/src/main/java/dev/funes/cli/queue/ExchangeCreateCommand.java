package dev.funes.cli.queue;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.NewExchange;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "create",
    description = {"Create an exchange, unless an equivalent one exists."},
    footer = {"%nExamples:", "  funes exchange create logs --type topic"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class ExchangeCreateCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Mixin private ExchangeArgument exchange;

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      description = "direct, fanout, topic, headers or consistent-hash. Default: direct.")
  private String type = "direct";

  @Option(
      names = "--non-durable",
      description =
          "For AMQP clients that declare it without the durable flag. It still survives restarts.")
  private boolean nonDurable;

  @Option(names = "--auto-delete", description = "Delete the exchange with its last binding.")
  private boolean autoDelete;

  @Option(names = "--internal", description = "Let only other exchanges publish to it.")
  private boolean internal;

  @Option(
      names = "--delayed",
      description = "For AMQP clients that declare it as x-delayed-message.")
  private boolean delayed;

  @Option(
      names = "--alternate-exchange",
      paramLabel = "EXCHANGE",
      description = "Receives the messages that no binding matches.")
  private @Nullable String alternate;

  @Override
  public Integer call() {
    NewExchange wanted =
        NewExchange.of(exchange.name, type)
            .withVirtualHost(exchange.virtualHost)
            .withDurable(!nonDurable)
            .withAutoDelete(autoDelete)
            .withInternal(internal)
            .withDelayed(delayed);
    try (Admin admin = connection.admin()) {
      boolean created =
          admin
              .exchanges()
              .create(alternate == null ? wanted : wanted.withAlternateExchange(alternate));
      QueueActions.print(
          spec,
          format,
          created
              ? "created exchange " + exchange.name
              : "exchange " + exchange.name + " already exists",
          exchange.result(created));
    }
    return ExitCode.OK;
  }
}
