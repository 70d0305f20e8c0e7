package dev.funes.cli.queue;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConfirmationPrompt;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.QueueSuggestions;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.format.SizeFormat;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.QueueAdmin;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;

/** What the queue commands share. */
final class QueueActions {
  private QueueActions() {}

  /** Makes calls about one queue, and suggests a name if it does not exist. */
  static <T> T call(ConnectionOptions connection, String name, Function<QueueAdmin, T> calls) {
    return administer(connection, name, admin -> calls.apply(admin.queues()));
  }

  /** Like {@link #call}, for calls that need more than {@link QueueAdmin}. */
  static <T> T administer(ConnectionOptions connection, String name, Function<Admin, T> calls) {
    try (Admin admin = connection.admin()) {
      try {
        return calls.apply(admin);
      } catch (FunesException e) {
        throw QueueSuggestions.explain(admin, name, e);
      }
    }
  }

  static void confirm(CommandSpec spec, String action, String name, String consequence)
      throws IOException {
    if (!ConfirmationPrompt.ask(spec, action, name, consequence)) {
      throw new CommandFailure(ExitCode.FAILED, "the name does not match; nothing was changed");
    }
  }

  /** Prints the result of a change as one line of text or JSON. */
  static void print(CommandSpec spec, FormatOption format, String text, JsonOut.Fields fields) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> JsonOut.print(out, fields);
      case TABLE -> out.println(Terminal.printable(text));
    }
    out.flush();
  }

  static String count(long count, String noun) {
    return SizeFormat.count(count) + " " + noun + (count == 1 ? "" : "s");
  }
}
