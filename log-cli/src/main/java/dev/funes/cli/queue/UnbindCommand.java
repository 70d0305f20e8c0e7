package dev.funes.cli.queue;

import dev.funes.cli.common.CommandFailure;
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
    name = "unbind",
    description = {"Delete the binding that has exactly this destination, key and arguments."},
    footer = {"%nExamples:", "  funes exchange unbind logs --queue errors --routing-key '*.error'"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class UnbindCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Mixin private ExchangeArgument exchange;

  @Mixin private BindingOptions binding;

  @Override
  public Integer call() {
    try (Admin admin = connection.admin()) {
      if (!admin.exchanges().unbind(binding.from(exchange))) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "no such binding; 'funes exchange describe' lists the keys and arguments");
      }
    }
    QueueActions.print(
        spec,
        format,
        "unbound " + binding.destination() + " from exchange " + exchange.name,
        exchange.result(true));
    return ExitCode.OK;
  }
}
