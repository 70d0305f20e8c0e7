package dev.funes.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Asks the user to type a name before an irreversible change. */
public final class ConfirmationPrompt {
  private ConfirmationPrompt() {}

  /**
   * Returns whether the user typed the name.
   *
   * @param action such as "deleting a topic"
   * @param consequence a sentence that says what cannot be undone
   * @throws CommandFailure if standard input is not a terminal
   */
  public static boolean ask(CommandSpec spec, String action, String name, String consequence)
      throws IOException {
    ClientNames names = ClientNames.of(spec);
    String line = read(spec, action, names.inMessage(consequence) + " Type the name to confirm: ");
    return name.equals(line) || names.typed(name).equals(line);
  }

  /** Like {@link #ask}, but returns the line that the user typed; null at the end of the input. */
  public static @Nullable String read(CommandSpec spec, String action, String prompt)
      throws IOException {
    if (!Terminal.onStandardInput()) {
      throw new CommandFailure(
          ExitCode.USAGE, action + " requires --yes when standard input is not a terminal");
    }
    PrintWriter err = spec.commandLine().getErr();
    err.print(prompt);
    err.flush();
    return new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine();
  }
}
