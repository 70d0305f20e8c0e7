package dev.funes.cli;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.StandardStreams;
import dev.funes.cli.format.TypedBytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/** The entry point of the {@code funes} command. */
public final class Funes {
  private Funes() {}

  /** Runs one command and ends the process with its exit code. */
  public static void main(String[] args) {
    PrintWriter err = new PrintWriter(new StandardError(), true);
    int exitCode;
    try {
      exitCode = run(ProcessArguments.asTyped(args), err);
    } catch (CommandFailure | IOException e) {
      err.println("funes: " + e.getMessage());
      exitCode = e instanceof CommandFailure failure ? failure.exitCode() : ExitCode.FAILED;
    }
    System.exit(exitCode);
  }

  private static int run(String[] args, PrintWriter err) throws IOException {
    StandardStreams streams = StandardStreams.ofProcess();
    if (args.length == 1 && args[0].equals("--version")) {
      // Building the command line would take longer than the rest of this run.
      streams.out().write((CliVersion.line() + "\n").getBytes(StandardCharsets.UTF_8));
      return ExitCode.OK;
    }
    if (!FunesCommandLine.isNode(args)) {
      silenceLogging();
    }
    return FunesCommandLine.create(args, streams, System.getenv()).setErr(err).execute(args);
  }

  /** Client commands print their own messages, and setting up logging would slow their start. */
  static void silenceLogging() {
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
  }

  /** Writes arguments as they were typed, so that a suggested command can be pasted. */
  private static final class StandardError extends Writer {
    @Override
    public void write(char[] text, int from, int length) {
      System.err.writeBytes(TypedBytes.encode(new String(text, from, length)));
    }

    @Override
    public void flush() {
      System.err.flush();
    }

    @Override
    public void close() {
      flush();
    }
  }
}
