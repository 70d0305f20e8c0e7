package dev.funes.sharedload;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads a {@link Load} as JSON from each line of standard input, runs it, and prints its figures as
 * a line of JSON. One process serves all measurements, so its JIT compiler warms up only once.
 */
public final class SharedLoad {
  static final ExecutorService THREADS =
      Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());

  private static final Load.Traffic SMALL = new Load.Traffic(1, 100, 0, true, 10, "none");

  private SharedLoad() {}

  public static void main(String[] args) throws Exception {
    var json = new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      System.out.println(json.writeValueAsString(run(json.readValue(line, Load.class))));
    }
  }

  private static Map<String, Double> run(Load load) throws Exception {
    try (Application neighbor = neighborOf(load);
        Application main = mainOf(load)) {
      Period period = Period.afterRamp(load.rampSeconds(), load.seconds());
      if (load.startedFile() != null) {
        Files.createFile(Path.of(load.startedFile()));
      }
      Future<Double> cores = THREADS.submit(() -> nodeCores(load, period));
      Future<Map<String, Double>> beside =
          THREADS.submit(() -> neighbor == null ? Map.of() : neighbor.run(period));
      Map<String, Double> figures = new TreeMap<>(main.run(period));
      figures.put("node_cores", cores.get());
      beside.get().forEach((name, figure) -> figures.put("neighbor_" + name, figure));
      if (load.syncAtEnd() && new ProcessBuilder("sync").start().waitFor() != 0) {
        throw new IllegalStateException("sync failed");
      }
      return figures;
    }
  }

  private static double nodeCores(Load load, Period period) throws InterruptedException {
    long before = cpuNanosAt(load, period.startNanos());
    return period.perSecond(cpuNanosAt(load, period.endNanos()) - before) / 1e9;
  }

  /** Waits until this time. Fails if a node has ended. */
  private static long cpuNanosAt(Load load, long nanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(nanos - System.nanoTime());
    return load.nodePids().stream()
        .map(pid -> ProcessHandle.of(pid).flatMap(node -> node.info().totalCpuDuration()))
        .mapToLong(cpu -> cpu.orElseThrow().toNanos())
        .sum();
  }

  private static Application mainOf(Load load) throws Exception {
    return switch (load.kind()) {
      case STREAM -> new RecordStream(load, load.traffic());
      case SEND, TRANSACTION, COMMIT -> new RequestLoop(load);
      case SHARE -> new ShareBacklog(load);
    };
  }

  private static @Nullable Application neighborOf(Load load) throws Exception {
    return switch (load.neighbor()) {
      case NONE -> null;
      case SMALL -> new RecordStream(load, SMALL);
      case QUEUE -> new WorkQueue(load);
      case REPLAY -> new BacklogReplay(load);
    };
  }
}
