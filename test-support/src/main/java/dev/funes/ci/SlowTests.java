package dev.funes.ci;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Runs the slow test classes in the order of a {@link TestPlan}, and lists those that did not run.
 * {@code .ci/slow-tests} starts it in the root of the checkout.
 */
public final class SlowTests {
  /** With more test JVMs at a time, requests time out on two cores. */
  private static final int WORKERS = 3;

  /** How much older than the newest commit a commit may be to count as recent. */
  private static final Duration RECENT = Duration.ofHours(24);

  private final BatchQueue queue;
  private final Path logs;
  private final Path repository;
  private final AtomicInteger started = new AtomicInteger();
  private final AtomicInteger failed = new AtomicInteger();

  private SlowTests(BatchQueue queue, Path logs, Path repository) {
    this.queue = queue;
    this.logs = logs;
    this.repository = repository;
  }

  /**
   * Exits with 1 if a class fails.
   *
   * @param arguments the directory for the logs, the local Maven repository, the seconds for which
   *     classes start or {@code all}, and the modules
   */
  public static void main(String[] arguments)
      throws IOException, InterruptedException, ExecutionException {
    Instant deadline =
        arguments[2].equals("all")
            ? Instant.MAX
            : Instant.now().plusSeconds(Long.parseLong(arguments[2]));
    List<TestClass> classes = new ArrayList<>();
    for (String module : List.of(arguments).subList(3, arguments.length)) {
      classes.addAll(TestClass.slowOnesOf(Path.of(""), module));
    }
    if (classes.stream().anyMatch(test -> test.module().equals(TestBatch.SYSTEM_TESTS))) {
      TestPlan.REQUIRED_PACKAGES.forEach(name -> requirePackage(name, classes));
    }
    String commit = git("rev-parse", "HEAD").getFirst();
    var queue =
        new BatchQueue(
            TestPlan.of(classes, recentlyChangedFiles(), commit), InstantSource.system(), deadline);
    SlowTests tests = new SlowTests(queue, Path.of(arguments[0]), Path.of(arguments[1]));
    tests.runBatches();
    tests.writeSummary(classes.size());
    System.exit(tests.failed.get() == 0 ? 0 : 1);
  }

  /** Otherwise, moving the required classes would quietly make them optional. */
  private static void requirePackage(String prefix, List<TestClass> classes) {
    if (classes.stream().noneMatch(test -> test.name().startsWith(prefix))) {
      throw new IllegalStateException(
          "no slow test class starts with " + prefix + "; see TestPlan");
    }
  }

  /** The result depends on the commit and on uncommitted changes, but not on today's date. */
  private static List<String> recentlyChangedFiles() throws IOException, InterruptedException {
    long newest = Long.parseLong(git("log", "-1", "--format=%ct").getFirst());
    String since = "--since=" + Instant.ofEpochSecond(newest).minus(RECENT);
    return Stream.of(
            git("ls-files", "--others", "--exclude-standard"),
            git("diff", "--name-only", "HEAD"),
            git("log", since, "--name-only", "--format="))
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  private static List<String> git(String... arguments) throws IOException, InterruptedException {
    List<String> command = Stream.concat(Stream.of("git"), Stream.of(arguments)).toList();
    Process git =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (git.waitFor() != 0) {
      throw new IOException("'" + String.join(" ", command) + "' failed");
    }
    return output.lines().toList();
  }

  private void runBatches() throws InterruptedException, ExecutionException {
    List<Future<?>> workers = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(WORKERS)) {
      for (int id = 0; id < WORKERS; id++) {
        int worker = id;
        workers.add(
            threads.submit(() -> {
              work(worker);
              return null;
            }));
      }
    }
    for (Future<?> worker : workers) {
      worker.get();
    }
  }

  private void work(int worker) throws IOException, InterruptedException {
    for (var next = queue.take(); next.isPresent(); next = queue.take()) {
      TestBatch batch = next.get();
      String name =
          "%02d-%s".formatted(started.incrementAndGet(), batch.module().replace('/', '-'));
      long beganNanos = System.nanoTime();
      MavenRun.Result result =
          new MavenRun(batch, logs, name).run(worker, repository, queue.deadlineOf(batch));
      queue.finish(batch, result.notStarted());
      if (!result.failure().isEmpty()) {
        failed.incrementAndGet();
      }
      System.out.println(
          "%s%s: %d of %d %s classes ran, and %s in %d s"
              .formatted(
                  result.failure(),
                  name,
                  batch.classes().size() - result.notStarted().size(),
                  batch.classes().size(),
                  batch.priority().name().toLowerCase(Locale.ROOT),
                  result.failure().isEmpty() ? "passed" : "FAILED",
                  Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds()));
    }
  }

  private void writeSummary(int classCount) throws IOException {
    List<TestClass> notRun = queue.notRun();
    List<String> lines = new ArrayList<>();
    if (notRun.isEmpty()) {
      lines.add("All %d slow test classes ran.".formatted(classCount));
    } else {
      lines.add(
          "%d of %d slow test classes did not run, because the time budget was used:"
              .formatted(notRun.size(), classCount));
      notRun.forEach(test -> lines.add("  " + test.module() + "  " + test.name()));
    }
    Files.write(logs.resolve("summary.txt"), lines);
    System.out.println(
        lines.getFirst() + (notRun.isEmpty() ? "" : " see " + logs + "/summary.txt"));
  }
}
