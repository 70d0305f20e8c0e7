package dev.funes.cli.common;

import java.io.InputStream;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/** What a command inherits from its process. The top-level command implements it. */
public interface Invocation {
  /** The environment variables. Without any, a command reads no profile. */
  Map<String, String> environment();

  InputStream standardInput();

  static Invocation of(CommandSpec command) {
    return (Invocation) command.commandLine().getCommandSpec().root().userObject();
  }
}
