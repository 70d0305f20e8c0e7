package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.WaitReason;
import dev.funes.client.Admin;
import dev.funes.client.ClusterDescription;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Queries cluster health, once or until the cluster is healthy. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class HealthOptions {
  private static final Duration DEFAULT_WAIT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  // Three attempts. A starting node responds slowly, and also waits for its starting peers.
  private static final long POLL_SECONDS_MAX = 15;
  private static final long POLL_SECONDS_MIN = 5;
  private static final String HEALTH = "the cluster to be healthy";

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Option(
      names = "--wait-healthy",
      description =
          "Wait until the cluster is healthy and all replicas have caught up: each is at"
              + " most 50 Raft entries behind and has applied everything committed before the wait"
              + " began. Waits up to --timeout, which defaults to 60s with this option.")
  private boolean waitHealthy;

  private List<String> pending = List.of();

  /** Returns the latest response. With {@code --wait-healthy}, polls until success or timeout. */
  ClusterDescription describe() throws InterruptedException {
    if (!waitHealthy) {
      try (Admin admin = connection.admin()) {
        return admin.describeCluster();
      }
    }
    Duration timeout = connection.timeout(DEFAULT_WAIT);
    Duration pollTimeout =
        Duration.ofSeconds(Math.clamp(timeout.toSeconds(), POLL_SECONDS_MIN, POLL_SECONDS_MAX));
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    ClusterDescription last = null;
    FunesException failure = null;
    CatchUpCheck catchUp = new CatchUpCheck();
    try (Admin admin =
            Admin.open(
                connection.config().requestTimeout(pollTimeout).build(), connection.waiting());
        WaitReason wait = connection.waiting().begin(HEALTH)) {
      do {
        try {
          ClusterDescription cluster = admin.describeCluster();
          last = cluster;
          pending = catchUp.pending(cluster);
          if (cluster.isCaughtUp() && pending.isEmpty()) {
            return last;
          }
          wait.on(
              cluster.healthy()
                  ? "all replicas to catch up"
                  : HEALTH + ": " + String.join("; ", cluster.problems()));
        } catch (FunesException e) {
          failure = retryable(e);
          wait.on(
              isConnectionRefused(e) ? "a node to open its port" : HEALTH + ": " + e.getMessage());
        }
        Thread.sleep(POLL_INTERVAL);
      } while (System.nanoTime() < deadlineNanos);
    }
    return lastResponse(last, failure);
  }

  /** This is normal while nodes start. If it lasts, the final error names the addresses. */
  private static boolean isConnectionRefused(FunesException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException) {
        return failure.code() == ErrorCode.UNREACHABLE;
      }
    }
    return false;
  }

  private static FunesException retryable(FunesException failure) {
    if (CommandFailures.explain(failure).exitCode() != ExitCode.UNREACHABLE) {
      throw failure;
    }
    return failure;
  }

  private static ClusterDescription lastResponse(
      @Nullable ClusterDescription last, @Nullable FunesException failure) {
    if (last != null) {
      return last;
    }
    throw failure != null
        ? failure
        : new CommandFailure(
            ExitCode.UNREACHABLE, "timed out waiting for a response from the cluster");
  }

  /** Returns the exit code. Prints the pending replicas if they alone made the wait fail. */
  int exitCode(ClusterDescription cluster) {
    if (cluster.isCaughtUp()) {
      PrintWriter err = spec.commandLine().getErr();
      pending.forEach(err::println);
      err.flush();
    }
    boolean good = waitHealthy ? cluster.isCaughtUp() && pending.isEmpty() : cluster.healthy();
    return good ? ExitCode.OK : ExitCode.UNHEALTHY;
  }
}
