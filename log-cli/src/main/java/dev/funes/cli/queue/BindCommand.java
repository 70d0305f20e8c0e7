package dev.funes.cli.queue;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "bind",
    description = {"Bind a queue or another exchange to an exchange."},
    footer = {"%nExamples:", "  funes exchange bind logs --queue errors --routing-key '*.error'"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class BindCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Mixin private ExchangeArgument exchange;

  @Mixin private BindingOptions binding;

  @Override
  public Integer call() {
    try (Admin admin = connection.admin()) {
      boolean created = admin.exchanges().bind(binding.from(exchange));
      QueueActions.print(
          spec,
          format,
          created
              ? "bound " + binding.destination() + " to exchange " + exchange.name
              : "the binding already exists",
          exchange.result(created));
    }
    return ExitCode.OK;
  }
}
