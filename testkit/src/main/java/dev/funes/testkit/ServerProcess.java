package dev.funes.testkit;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

/**
 * The child JVM that runs {@code dev.funes.server.testing.TestkitMain}. The child exits when its
 * standard input closes, so it ends with this JVM even if that is killed. Thread-safe.
 */
final class ServerProcess {
  private static final Duration START_MAX = Duration.ofMinutes(2);

  private static final List<String> JVM_OPTIONS =
      List.of(
          "-XX:+IgnoreUnrecognizedVMOptions",
          "--sun-misc-unsafe-memory-access=allow",
          "--enable-native-access=ALL-UNNAMED",
          "-Xmx1g",
          "-XX:+ExitOnOutOfMemoryError",
          // The rest shortens the start. The child loads only the jars that this one carries.
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:MetaspaceSize=128m",
          "-XX:-UsePerfData",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote");

  /** They hold the application's Java agents, debug ports and logging settings. */
  private static final List<String> OPTION_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private final ServerDirectory directory;
  private final Process process;
  private final Properties result = new Properties();

  private ServerProcess(ServerDirectory directory, Process process) {
    this.directory = directory;
    this.process = process;
  }

  /** Returns a server that is ready. A failure leaves no process and no files. */
  static ServerProcess start(List<Path> definitions) {
    for (Path file : definitions) {
      if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
        throw new IllegalStateException("the definitions file " + file + " is not a readable file");
      }
    }
    try {
      ServerProcess server = launch(ServerJava.find(), definitions);
      try {
        server.awaitReady();
        return server;
      } catch (IOException | InterruptedException | RuntimeException e) {
        server.close();
        throw e;
      }
    } catch (IOException e) {
      throw new IllegalStateException("the Funes server did not start: " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while starting the Funes server", e);
    }
  }

  String address(String listener) {
    requireAlive();
    return Objects.requireNonNull(result.getProperty(listener), listener);
  }

  String log() {
    return directory.logTail();
  }

  /** Kills the server, because its data is not needed again. */
  void close() {
    process.destroyForcibly().onExit().join();
    directory.delete();
  }

  private static ServerProcess launch(Path java, List<Path> definitions) throws IOException {
    ServerDirectory directory = ServerDirectory.create();
    try {
      List<String> command = new ArrayList<>(List.of(java.toString()));
      command.addAll(JVM_OPTIONS);
      command.add("-Djava.io.tmpdir=" + directory.path());
      command.addAll(List.of("-cp", directory.unpackLibraries()));
      command.addAll(List.of("dev.funes.server.testing.TestkitMain", directory.path().toString()));
      definitions.forEach(file -> command.add(file.toString()));
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .directory(directory.path().toFile())
              .redirectErrorStream(true)
              .redirectOutput(directory.logFile().toFile());
      OPTION_VARIABLES.forEach(builder.environment()::remove);
      return new ServerProcess(directory, builder.start());
    } catch (IOException | RuntimeException e) {
      directory.delete();
      throw e;
    }
  }

  private void awaitReady() throws IOException, InterruptedException {
    Path file = directory.path().resolve("result.properties");
    long started = System.nanoTime();
    while (!Files.exists(file)) {
      requireAlive();
      if (System.nanoTime() - started > START_MAX.toNanos()) {
        throw failure("is not ready after " + START_MAX.toSeconds() + " s");
      }
      process.waitFor(10, TimeUnit.MILLISECONDS);
    }
    try (Reader text = Files.newBufferedReader(file)) {
      result.load(text);
    }
    String error = result.getProperty("error");
    if (error != null) {
      throw failure("did not start: " + error);
    }
  }

  private void requireAlive() {
    if (!process.isAlive()) {
      throw failure("exited with code " + process.exitValue());
    }
  }

  private IllegalStateException failure(String problem) {
    return new IllegalStateException(("the Funes server " + problem + "\n" + log()).strip());
  }
}
