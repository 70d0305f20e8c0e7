package dev.funes.cli;

import java.util.Set;

/** Finds the command among the arguments without parsing them. bin/funes does the same. */
final class CommandWord {
  private static final Set<String> TAKE_NEXT_WORD =
      Set.of(
          "-s",
          "--server",
          "--timeout",
          "--profile",
          "--tls-ca",
          "--tls-cert",
          "--tls-key",
          "--auth-user",
          "--auth-password-file",
          "--auth-token-file");

  private CommandWord() {}

  /** The first argument after the options that may precede a command; empty if there is none. */
  static String of(String[] args) {
    int at = 0;
    while (at < args.length && isGlobalOption(args[at])) {
      at += TAKE_NEXT_WORD.contains(args[at]) ? 2 : 1;
    }
    return at < args.length ? args[at] : "";
  }

  private static boolean isGlobalOption(String word) {
    String name = word.split("=", 2)[0];
    return TAKE_NEXT_WORD.contains(name)
        || name.startsWith("-s")
        || name.equals("--verbose")
        || name.equals("--tls");
  }
}
