package dev.funes.ci;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs one batch with a Maven of its own, in the root of the checkout. */
final class MavenRun {
  /**
   * @param notStarted the classes that met the deadline
   * @param failure what went wrong; empty if all other classes passed
   */
  record Result(List<TestClass> notStarted, String failure) {}

  private final TestBatch batch;
  private final Path log;
  private final Path notStartedFile;

  /**
   * @param name distinguishes the batch's files in the directory
   */
  MavenRun(TestBatch batch, Path directory, String name) {
    this.batch = batch;
    this.log = directory.resolve(name + ".log");
    this.notStartedFile = directory.resolve(name + ".not-started").toAbsolutePath();
  }

  /**
   * @param worker selects the range of ports, and Surefire's temporary directory
   * @param repository a local Maven repository that has the jars of this build
   */
  Result run(int worker, Path repository, Optional<Instant> deadline)
      throws IOException, InterruptedException {
    for (TestClass test : batch.classes()) {
      deleteReports(test);
    }
    Files.writeString(notStartedFile, "");
    int exitCode =
        new ProcessBuilder(command(worker, repository, deadline))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start()
            .waitFor();

    List<String> listed = Files.readAllLines(notStartedFile);
    List<TestClass> notStarted = new ArrayList<>();
    StringBuilder failure = new StringBuilder(exitCode == 0 ? "" : logWithoutProgress());
    for (TestClass test : batch.classes()) {
      if (listed.contains(test.name())) {
        notStarted.add(test);
        deleteReports(test); // Its tests would count as skipped.
      } else if (reports(test).isEmpty()) {
        failure.append(test.name()).append(" did not run, or left no report\n");
      }
    }
    if (exitCode != 0) {
      failure.append("Maven exited with code ").append(exitCode).append('\n');
    }
    return new Result(notStarted, failure.toString());
  }

  private List<String> command(int worker, Path repository, Optional<Instant> deadline) {
    List<String> command =
        new ArrayList<>(
            List.of("mvn", "-B", "-ntp", "-T1", "-f", batch.module(), "-Pslow", "surefire:test"));
    command.add("-Dmaven.repo.local=" + repository.toAbsolutePath());
    command.add("-Dtest=" + batch.classes().stream().map(TestClass::name).collect(joining(",")));
    command.add("-Dfunes.test.forks=1");
    command.add("-Dfunes.test.fork=" + (worker + 1));
    command.add("-DtempDir=surefire-" + worker);
    if (deadline.isPresent()) {
      // The names are constants, because this JVM has no JUnit with which to load the class.
      command.add("-D" + StartDeadline.DEADLINE + "=" + deadline.get());
      command.add("-D" + StartDeadline.NOT_STARTED_FILE + "=" + notStartedFile);
      command.add("-Djunit.jupiter.extensions.autodetection.enabled=true");
      command.add("-Djunit.jupiter.extensions.autodetection.include=dev.funes.ci.*");
      command.add(
          "-Dmaven.test.additionalClasspath="
              + Path.of("test-support/target/classes").toAbsolutePath());
    }
    return command;
  }

  private String logWithoutProgress() throws IOException {
    return new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
        .lines()
        .filter(line -> !line.matches("\\[INFO] (Running|Tests run).*"))
        .collect(joining("\n", "", "\n"));
  }

  private static void deleteReports(TestClass test) throws IOException {
    for (Path report : reports(test)) {
      Files.delete(report);
    }
  }

  /** Returns the slow tier's reports of a class and of its nested classes. */
  private static List<Path> reports(TestClass test) throws IOException {
    Path directory = Path.of(test.module(), "target/surefire-reports");
    List<Path> reports = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(directory, "TEST-" + test.name() + "{,$*}-slow.xml")) {
        files.forEach(reports::add);
      }
    }
    return reports;
  }
}
