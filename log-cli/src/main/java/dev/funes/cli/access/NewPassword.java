package dev.funes.cli.access;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.SecretReader;
import dev.funes.cli.common.StandardStreams;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * The options that supply a new password. A password is never an argument, which others can see.
 */
final class NewPassword {
  private static final int GENERATED_BYTES = 24;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "Read the password from the first line of this file; - is standard input.")
  private @Nullable Path file;

  @Option(names = "--generate", description = "Generate a password and print it, once.")
  private boolean generate;

  /** Reads or generates the password, or asks for it twice. */
  String obtain(String user, StandardStreams streams) throws IOException {
    if (generate && file != null) {
      throw new CommandFailure(ExitCode.USAGE, "use --password-file or --generate, not both");
    }
    if (generate) {
      byte[] random = new byte[GENERATED_BYTES];
      new SecureRandom().nextBytes(random);
      return Base64.getUrlEncoder().encodeToString(random);
    }
    if (file != null) {
      return SecretReader.read(file, streams.in());
    }
    String typed = SecretReader.prompt("New password for %s: ".formatted(user));
    if (typed == null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "no password was entered; without a terminal, use --password-file or --generate");
    }
    if (!typed.equals(SecretReader.prompt("Repeat the password: "))) {
      throw new CommandFailure(ExitCode.USAGE, "the passwords differ; nothing was changed");
    }
    return typed;
  }

  /** Reports success. A generated password is the only output, so that a script can capture it. */
  void report(CommandSpec spec, OutputFormat format, String user, String password, String message) {
    PrintWriter out = spec.commandLine().getOut();
    if (format == OutputFormat.JSON) {
      JsonOut.print(
          out,
          json -> {
            json.writeStringField("name", user);
            json.writeStringField("password", generate ? password : null);
          });
    } else if (generate) {
      NotePrinter.print(spec, message + "; the password cannot be shown again");
      out.println(password);
    } else {
      out.println(message);
    }
  }
}
