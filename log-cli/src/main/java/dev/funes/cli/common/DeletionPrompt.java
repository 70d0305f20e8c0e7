package dev.funes.cli.common;

import java.io.IOException;
import picocli.CommandLine.Model.CommandSpec;

/** Asks before something is deleted for good. */
public final class DeletionPrompt {
  private DeletionPrompt() {}

  /**
   * Has the name typed again.
   *
   * @param what such as "a topic"
   * @param consequence what is lost, a sentence
   * @throws CommandFailure when nobody can be asked, or something else is typed
   */
  public static void confirm(CommandSpec spec, String what, String name, String consequence)
      throws IOException {
    if (!ConfirmationPrompt.ask(spec, "deleting " + what, name, consequence)) {
      throw new CommandFailure(ExitCode.FAILED, "the name does not match; nothing was deleted");
    }
  }
}
