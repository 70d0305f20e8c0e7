package dev.funes.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs {@code bin/funes} of this build in one working directory, as a user would. */
public final class Distribution implements AutoCloseable {
  private final Path launcher;
  private final Path directory;
  private final Map<String, String> environment = new HashMap<>();
  private final List<Process> processes = new ArrayList<>();

  public Distribution(Path directory) throws IOException {
    this(launcher(), directory);
  }

  /** Runs the given {@code bin/funes}, which may be that of a release. */
  Distribution(Path launcher, Path directory) {
    this.launcher = launcher;
    this.directory = directory;
  }

  /** Returns {@code bin/funes} of the distribution that this build has packaged. */
  public static Path launcher() throws IOException {
    try (Stream<Path> built = Files.list(Path.of("../log-cli/target"))) {
      return built
          .map(folder -> folder.resolve("bin/funes"))
          .filter(Files::isExecutable)
          .findFirst()
          .orElseThrow(() -> new IOException("no distribution: mvn -DskipTests package"))
          .toRealPath();
    }
  }

  public void setEnvironment(String name, String value) {
    environment.put(name, value);
  }

  /** Starts a command that runs until {@link #close}. Its words are separated by spaces. */
  public Process start(String commandLine) throws IOException {
    List<String> command = new ArrayList<>(List.of(commandLine.strip().split(" ")));
    command.addFirst(launcher.toString());
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectOutput(output(processes.size(), "out").toFile())
            .redirectError(output(processes.size(), "err").toFile());
    builder.environment().putAll(environment);
    Process process = builder.start();
    process.getOutputStream().close();
    processes.add(process);
    return process;
  }

  /** Runs a command that must succeed, and returns the lines of its standard output. */
  public List<String> run(String commandLine) throws IOException, InterruptedException {
    int number = processes.size();
    Process process = start(commandLine);
    boolean succeeded = process.waitFor(3, TimeUnit.MINUTES) && process.exitValue() == 0;
    assertThat(succeeded)
        .as("funes %s; all messages so far:%n%s", commandLine, messages())
        .isTrue();
    return Files.readAllLines(output(number, "out"));
  }

  /** Runs a command that must end with this exit code, and returns all that it printed. */
  public String runExpecting(int exitCode, String commandLine)
      throws IOException, InterruptedException {
    int number = processes.size();
    Process process = start(commandLine);
    assertThat(process.waitFor(3, TimeUnit.MINUTES)).as("funes %s ended", commandLine).isTrue();
    String printed =
        Files.readString(output(number, "out")) + Files.readString(output(number, "err"));
    assertThat(process.exitValue()).as("funes %s:%n%s", commandLine, printed).isEqualTo(exitCode);
    return printed;
  }

  String messages() throws IOException {
    StringBuilder all = new StringBuilder();
    for (int number = 0; number < processes.size(); number++) {
      all.append(Files.readString(output(number, "err")));
    }
    return all.toString();
  }

  private Path output(int number, String stream) {
    return directory.resolve("command-" + number + "." + stream);
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
