package dev.funes.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A JVM with Kafka's own class path, whose output goes to a file. It can be started again. */
final class KafkaProcess implements AutoCloseable {
  static final Path DIRECTORY = Path.of("src/test/kafka-ecosystem");

  private final ProcessBuilder builder;
  private final Path log;
  private Process process;

  KafkaProcess(Path log, Object... mainAndArguments) throws IOException {
    this(DIRECTORY, log, List.of(mainAndArguments));
  }

  /** Starts a process with the class path of another project. */
  static KafkaProcess withLibrariesOf(Path project, Path log, Object... mainAndArguments)
      throws IOException {
    return new KafkaProcess(project, log, List.of(mainAndArguments));
  }

  private KafkaProcess(Path project, Path log, List<Object> mainAndArguments) throws IOException {
    Path libraries = project.resolve("target/lib");
    assertThat(libraries).as("run system-tests/%s/run", DIRECTORY).isDirectory();
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx512m",
                "--enable-native-access=ALL-UNNAMED",
                "-Djava.io.tmpdir=" + log.getParent(),
                "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "-cp",
                libraries + "/*"));
    for (Object each : mainAndArguments) {
      command.add(each.toString());
    }
    this.log = log;
    this.builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    start();
  }

  void start() throws IOException {
    process = builder.start();
  }

  /** Sends a signal such as STOP or CONT. */
  void signal(String name) throws IOException, InterruptedException {
    assertThat(
            new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor())
        .isZero();
  }

  void awaitSuccess() throws InterruptedException {
    assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("finished; see %s", log).isTrue();
    assertThat(process.exitValue()).as("exit code; see %s", log).isZero();
  }

  void assertRunning() {
    assertThat(process.isAlive()).as("still running; see %s", log).isTrue();
  }

  List<String> output() throws IOException {
    return Files.readAllLines(log);
  }

  void kill() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    kill();
  }
}
