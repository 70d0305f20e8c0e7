package dev.funes.cli.common;

import java.io.IOException;
import picocli.CommandLine.Model.CommandSpec;

/** Asks for confirmation before a permanent deletion. */
public final class DeletionPrompt {
  private DeletionPrompt() {}

  /**
   * Asks the user to type the name.
   *
   * @param what such as "a topic"
   * @param consequence a sentence that says what is lost
   * @throws CommandFailure if standard input is not a terminal or the name does not match
   */
  public static void confirm(CommandSpec spec, String what, String name, String consequence)
      throws IOException {
    if (!ConfirmationPrompt.ask(spec, "deleting " + what, name, consequence)) {
      throw new CommandFailure(ExitCode.FAILED, "the name does not match; nothing was deleted");
    }
  }
}
