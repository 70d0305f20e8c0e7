package dev.funes.cli.common;

import java.io.InputStream;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** What a command inherits from its process. The top-level command implements it. */
public interface Invocation {
  /** The environment variables. Without any, a command reads no profile. */
  Map<String, String> environment();

  InputStream standardInput();

  /**
   * Returns the tokens from {@code funes login}, which are refreshed until the command ends.
   * Returns null if the target has other credentials, or its profile is not logged in.
   */
  @Nullable Supplier<String> login(ConnectionTarget target);

  static Invocation of(CommandSpec command) {
    return (Invocation) command.commandLine().getCommandSpec().root().userObject();
  }
}
