package dev.funes.cli.sql;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.utf8.NotUtf8Exception;
import dev.funes.utf8.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The query of {@code funes sql}, from an argument or a file. */
final class QueryArgument {
  private static final int BYTES_MAX = 1 << 20;

  @Parameters(
      paramLabel = "QUERY",
      arity = "0..1",
      description = "One SELECT, DESCRIBE, SUMMARIZE or PIVOT statement.")
  private @Nullable String sql;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read the query from this file, or with - from standard input.")
  private @Nullable Path file;

  /** Keeps a query that starts with a comment from being taken for an option. */
  static final class LeadingComment implements IParameterPreprocessor {
    @Override
    @SuppressWarnings("JdkObsolete") // picocli's interface
    public boolean preprocess(
        Stack<String> args, CommandSpec command, ArgSpec argument, Map<String, Object> info) {
      args.replaceAll(each ->
          each.startsWith("--")
                  && each.contains("\n")
                  && !command.optionsMap().containsKey(each.split("=", 2)[0])
              ? " " + each
              : each);
      return false;
    }
  }

  String read(InputStream standardInput) throws IOException {
    if (sql != null && file == null) {
      return sql;
    }
    if (sql != null || file == null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          sql == null ? "missing QUERY or --file" : "--file cannot be used with QUERY");
    }
    try (InputStream in =
        file.toString().equals("-") ? standardInput : Files.newInputStream(file)) {
      byte[] text = in.readNBytes(BYTES_MAX + 1);
      if (text.length > BYTES_MAX) {
        throw new CommandFailure(ExitCode.USAGE, "--file must have at most 1MiB");
      }
      return Utf8Text.decode(text);
    } catch (NotUtf8Exception e) {
      throw new CommandFailure(ExitCode.USAGE, "--file " + e.getMessage());
    }
  }
}
