package dev.funes.chaos.idempotence;

import dev.funes.chaos.check.ExitCodes;
import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.cluster.MachineCapabilities;
import dev.funes.chaos.proxy.UnsureAcks;
import dev.funes.chaos.scenario.PathOptions;
import dev.funes.chaos.workload.ClientAccess;
import dev.funes.chaos.workload.Quiescence;
import dev.funes.client.NodeAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code funes-chaos idempotence}. */
@Command(
    name = "idempotence",
    description = {
      "Send records through a faulty proxy, then check that each is in the log once and in order.",
      "The proxy drops 1%% of the acknowledgements, duplicates 1%% of"
          + " the requests and delays 1%% of both, some for over a minute. Meanwhile nodes are killed and"
          + " restarted, and leadership is transferred.",
      "Exits with 1 if a record is duplicated, lost or out of order."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "%nExamples:",
      "  funes-chaos idempotence --sends 100k --seed 7",
      "  funes-chaos idempotence --sends 10M",
      "  funes-chaos idempotence --sends 100k --without-deduplication    # must fail"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class IdempotenceCommand implements Callable<Integer> {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
  private static final int ONE_OF = 100; // of what goes through the proxy, 1 %
  private static final int QUIESCENT_SECONDS = 180;
  private static final int PRODUCERS_MAX = 64;
  private static final int MOVES_UNSEEN_MAX = 5; // a node may be down just then

  @Spec private CommandSpec spec;

  @Mixin private PathOptions places;

  @Option(
      names = "--sends",
      paramLabel = "COUNT",
      defaultValue = "1M",
      description = "Number of records, such as 500000, 100k or 10M. Default: ${DEFAULT-VALUE}.")
  private String sends;

  @Option(
      names = "--seed",
      paramLabel = "SEED",
      description = "Random seed, to repeat a run. Default: random.")
  private @Nullable Long chosenSeed;

  @Option(
      names = "--producers",
      paramLabel = "COUNT",
      defaultValue = "6",
      description = "Number of producers, 1 to 64. Default: ${DEFAULT-VALUE}.")
  private int producers;

  @Option(
      names = "--partitions",
      paramLabel = "COUNT",
      defaultValue = "12",
      description = "Number of partitions. Default: ${DEFAULT-VALUE}.")
  private int partitions;

  @Option(
      names = "--under-way",
      paramLabel = "COUNT",
      defaultValue = "400",
      description =
          "Maximum records in flight per producer and partition. A lower value makes smaller batches, so"
              + " more of them meet a fault and the run takes longer. Default: ${DEFAULT-VALUE}.")
  private int inFlight;

  @Option(
      names = "--restart-every",
      paramLabel = "SECONDS",
      defaultValue = "45",
      description = "Interval between node restarts; 0 disables them. Default: ${DEFAULT-VALUE}.")
  private int restartSeconds;

  @Option(
      names = "--move-every",
      paramLabel = "SECONDS",
      defaultValue = "15",
      description =
          "Interval between leadership transfers; 0 disables them. Default: ${DEFAULT-VALUE}.")
  private int moveSeconds;

  @Option(
      names = "--without-deduplication",
      description = "Strip the producer id from every batch. The run must then fail.")
  private boolean withoutDeduplication;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    long count = count(sends);
    if (producers < 1 || producers > PRODUCERS_MAX || partitions < 1 || inFlight < 1) {
      throw new ParameterException(
          spec.commandLine(),
          "--producers must be 1 to 64, and --partitions and --under-way must be at least 1");
    }
    long seed = chosenSeed == null ? System.nanoTime() & Integer.MAX_VALUE : chosenSeed;
    try {
      Path directory = places.directory("idempotence", seed);
      IdempotenceResult result = run(directory, count, seed, err);
      out.print(result.text());
      out.println("repeat with: " + repeat(seed));
      out.flush();
      return result.isGreen() ? ExitCodes.GREEN : ExitCodes.RED;
    } catch (IOException | IllegalStateException e) {
      err.println("funes-chaos: " + e.getMessage());
      return ExitCodes.RUN_FAILED;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCodes.RUN_FAILED;
    }
  }

  private String repeat(long seed) {
    return "funes-chaos idempotence --sends %s --seed %d%s"
        .formatted(sends, seed, withoutDeduplication ? " --without-deduplication" : "");
  }

  private long count(String text) {
    String digits = text.strip().toLowerCase(Locale.ROOT);
    long factor = digits.endsWith("m") ? 1_000_000 : digits.endsWith("k") ? 1_000 : 1;
    try {
      long count =
          Math.multiplyExact(
              Long.parseLong(factor == 1 ? digits : digits.substring(0, digits.length() - 1)),
              factor);
      if (count >= 1) {
        return count;
      }
    } catch (ArithmeticException | NumberFormatException e) {
      // reported below
    }
    throw new ParameterException(
        spec.commandLine(), "--sends: '" + text + "' is not a positive number such as 10M");
  }

  private IdempotenceResult run(Path directory, long count, long seed, PrintWriter err)
      throws IOException, InterruptedException {
    int runId = (int) seed;
    UnsureAcks acks = new UnsureAcks(seed, ONE_OF, !withoutDeduplication);
    try (PrintWriter journal =
            new PrintWriter(Files.newBufferedWriter(directory.resolve("run.log")), true);
        ChaosCluster cluster =
            ChaosCluster.open(
                directory.resolve("cluster"),
                "%04x".formatted(Math.floorMod(System.nanoTime(), 1 << 16)),
                ClusterOptions.of(places.funes()),
                MachineCapabilities.plain(),
                journal::println)) {
      cluster.startAll();
      cluster.awaitRecovered();
      err.println("sending, seed " + seed + ", directory " + directory);
      List<NodeAddress> nodes = addresses(cluster);
      IdempotenceRun run =
          new IdempotenceRun(nodes, "idempotence", runId, seed, count, producers, partitions);
      RestartLoop restarts =
          new RestartLoop(cluster, seed, Duration.ofSeconds(restartSeconds), err::println);
      LeadMoves moves = new LeadMoves(nodes, seed, Duration.ofSeconds(moveSeconds), err::println);
      long begin = System.nanoTime();
      try (restarts;
          moves) {
        if (restartSeconds > 0) {
          restarts.start();
        }
        if (moveSeconds > 0) {
          moves.start();
        }
        run.send(acks, inFlight, REQUEST_TIMEOUT, err::println);
      }
      double seconds = (System.nanoTime() - begin) / 1e9;
      err.printf(
          "sent in %.0f s, %.0f records/s; %d restarts, %d of %d leadership transfers completed;"
              + " reading every replica%n",
          seconds, count / seconds, restarts.count(), moves.seen(), moves.asked());
      if (moves.asked() >= MOVES_UNSEEN_MAX && moves.seen() == 0) {
        throw new IOException("none of " + moves.asked() + " leadership transfers completed");
      }
      String problem = Quiescence.await(nodes, ClientAccess.PLAINTEXT, QUIESCENT_SECONDS);
      if (!problem.isEmpty()) {
        throw new IOException("the cluster did not become idle: " + problem);
      }
      return run.count(err::println);
    }
  }

  private static List<NodeAddress> addresses(ChaosCluster cluster) {
    return cluster.nodes().stream()
        .map(node -> new NodeAddress(node.id(), node.address().host(), node.address().port()))
        .toList();
  }
}
