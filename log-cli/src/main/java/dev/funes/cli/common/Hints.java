package dev.funes.cli.common;

import java.io.PrintWriter;
import picocli.CommandLine.Model.CommandSpec;

/** Suggests the next command to interactive users. */
public final class Hints {
  private Hints() {}

  /**
   * Quotes a word for a POSIX shell if it needs it, so that a suggested command is safe to paste.
   */
  public static String quoted(String word) {
    return word.matches("[a-zA-Z0-9@%+=:,./_-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  /** Prints the hint on standard error when that is a terminal. */
  public static void say(CommandSpec spec, String hint) {
    if (Terminal.onStandardError()) {
      PrintWriter err = spec.commandLine().getErr();
      err.println("next: " + hint);
      err.flush();
    }
  }
}
