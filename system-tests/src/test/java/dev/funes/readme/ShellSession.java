package dev.funes.readme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One {@code sh} process that runs commands in sequence, so variables, the working directory and
 * background jobs persist as they do in a terminal. Closing it kills everything that it started.
 */
public final class ShellSession implements AutoCloseable {
  private static final long COMMAND_MINUTES_MAX = 3;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path scratch;
  private final Process shell;
  private final Writer input;
  private final BufferedReader exitCodes;
  // Collected after each command, because jobs are no longer descendants once the shell has died.
  private final Set<ProcessHandle> jobs = new HashSet<>();
  private int commands;

  /**
   * Starts the shell.
   *
   * @param scratch receives the text and the output of each command
   */
  public ShellSession(Path workingDirectory, Path scratch, Map<String, String> environment)
      throws IOException {
    this.scratch = scratch;
    ProcessBuilder builder = new ProcessBuilder("sh").directory(workingDirectory.toFile());
    builder.environment().putAll(environment);
    builder.environment().put("SESSION_FILES", scratch.toString());
    this.shell = builder.redirectErrorStream(true).start();
    this.input = shell.outputWriter(UTF_8);
    this.exitCodes = shell.inputReader(UTF_8);
  }

  /** Runs a command line that must succeed, and returns the lines of its standard output. */
  public List<String> run(String command) throws IOException, InterruptedException {
    int number = ++commands;
    Files.writeString(scratch.resolve(number + ".sh"), command + "\n");
    input.write(
        ". \"%1$s.sh\" </dev/null >\"%1$s.out\" 2>\"%1$s.err\"; echo $?\n"
            .formatted("$SESSION_FILES/" + number));
    input.flush();
    String exitCode = awaitExitCode();
    shell.descendants().forEach(jobs::add);
    assertThat(exitCode)
        .as("exit code of: %s%n%s", command, Files.readString(scratch.resolve(number + ".err")))
        .isEqualTo("0");
    return Files.readAllLines(scratch.resolve(number + ".out"));
  }

  /** Runs a {@code funes} command with {@code -f json}, and parses each line of its output. */
  public List<JsonNode> json(String command) throws IOException, InterruptedException {
    List<JsonNode> objects = new ArrayList<>();
    for (String line : run(command + " -f json")) {
      objects.add(JSON.readTree(line));
    }
    return objects;
  }

  private String awaitExitCode() throws InterruptedException {
    FutureTask<String> line = new FutureTask<>(exitCodes::readLine);
    Thread.ofPlatform().daemon().start(line);
    try {
      return String.valueOf(line.get(COMMAND_MINUTES_MAX, TimeUnit.MINUTES));
    } catch (ExecutionException | TimeoutException e) {
      return e.toString();
    }
  }

  @Override
  public void close() {
    shell.descendants().forEach(jobs::add);
    jobs.forEach(ProcessHandle::destroyForcibly);
    shell.destroyForcibly().onExit().join();
    // The jobs must stop writing before their directory is deleted. An orphan that nobody reaps
    // never counts as exited, so the wait is bounded.
    jobs.stream()
        .map(job -> job.onExit().completeOnTimeout(job, 10, TimeUnit.SECONDS))
        .toList()
        .forEach(exit -> exit.join());
  }
}
