package dev.funes.cli.common;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.IExecutionStrategy;

/**
 * The standard input and output of a command, as bytes. The streams are not buffered, and the
 * process closes them.
 */
public record StandardStreams(InputStream in, CheckedOutput out) {
  /** Uses the given streams in place of those of the process. */
  public StandardStreams(InputStream in, OutputStream out) {
    this(in, new CheckedOutput("standard output", out));
  }

  /** The streams of this process. */
  public static StandardStreams ofProcess() {
    return new StandardStreams(
        new FileInputStream(FileDescriptor.in), new FileOutputStream(FileDescriptor.out));
  }

  /**
   * Makes every command fail if its output could not be written. A closed pipe is not a failure:
   * its reader has all that it wants.
   */
  public void checkOutputOf(CommandLine commandLine) {
    IExecutionStrategy strategy = commandLine.getExecutionStrategy();
    commandLine.setExecutionStrategy(parsed -> {
      try {
        int exitCode = strategy.execute(parsed);
        commandLine.getOut().flush();
        out.check();
        return exitCode;
      } catch (IOException e) {
        throw new ExecutionException(commandLine, e.getMessage(), e);
      } catch (ExecutionException e) {
        if (CheckedOutput.isClosedPipe(e)) {
          return ExitCode.OK;
        }
        throw e;
      }
    });
  }
}
