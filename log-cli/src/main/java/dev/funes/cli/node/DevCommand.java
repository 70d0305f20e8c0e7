package dev.funes.cli.node;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.InterruptHandler;
import dev.funes.cli.common.Invocation;
import dev.funes.cli.common.WaitMessages;
import dev.funes.cli.common.WaitReason;
import dev.funes.io.Directories;
import dev.funes.security.tls.TlsMode;
import dev.funes.server.EmbeddedNodes;
import dev.funes.server.FunesNode;
import dev.funes.server.StartException;
import dev.funes.server.config.ConfigVariables;
import dev.funes.server.dev.DevCluster;
import dev.funes.server.dev.DevSecurity;
import dev.funes.store.StoreSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code funes dev}. */
@Command(
    name = "dev",
    description = {
      "Run a development cluster in a single process. Press Ctrl-C to stop it.",
      "The data is deleted on exit unless --data is specified."
    },
    footer = {
      "%nExamples:",
      "  funes dev",
      "  funes dev --nodes 1 --port 9000",
      "  funes dev --kafka-port 19092 --http-port 8080",
      "  funes dev --data ~/funes-data",
      "  funes dev --secure",
      "  funes dev --apply funes.yaml",
      "  funes dev --nodes 1 --kafka-advertised-port 19092    (in a container)"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class DevCommand implements Callable<Integer> {
  private static final long LEADERS_MILLIS_MAX = 60_000;

  @Spec private CommandSpec spec;
  @Mixin private DevNetwork network;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Data directory. Default: a temporary directory.")
  private @Nullable Path data;

  @Option(
      names = "--secure",
      description =
          "Require TLS and authentication. Creates certificates and a profile for the user admin in the data directory.")
  private boolean secure;

  @Option(
      names = "--object-store",
      paramLabel = "DIR",
      description = "A directory to use as the object store, for topics with --local-retention.")
  private @Nullable Path objectStore;

  @Option(
      names = "--apply",
      paramLabel = "FILE",
      description = "A definitions file to apply at startup, as 'funes apply' does. Repeatable.")
  private List<Path> definitions = new ArrayList<>();

  private @Nullable DevSecurity security;

  @Override
  public Integer call() throws IOException, InterruptedException {
    NodeLog.quieten();
    Map<String, String> environment = Invocation.of(spec).environment();
    DevContainer container = DevContainer.detect(environment);
    if (container != null) {
      network.adaptTo(container);
      if (data == null) {
        note("to keep the data in the volume, add --data " + container.volume().resolve("dev"));
      }
    }
    network.validate();
    ConfigVariables.names(environment)
        .forEach(
            name -> note("'funes dev' ignores " + name + "; use its options, or 'funes server'"));
    if (objectStore != null && !Files.isDirectory(objectStore)) {
      throw new ParameterException(
          spec.commandLine(), "--object-store must be an existing directory, was " + objectStore);
    }
    for (Path file : definitions) {
      if (!Files.exists(file)) {
        throw new NoSuchFileException(file.toString());
      }
    }
    CountDownLatch ended = new CountDownLatch(1);
    // The handler spans startup and cleanup, so that Ctrl-C leaves no temporary directory.
    try (InterruptHandler interruption = InterruptHandler.listen(ended::countDown)) {
      Path directory = data == null ? Files.createTempDirectory("funes-dev") : data;
      try {
        run(directory, interruption, ended);
      } finally {
        if (data == null) {
          Directories.deleteTree(directory);
        }
      }
    }
    return ExitCode.OK;
  }

  private void run(Path directory, InterruptHandler interruption, CountDownLatch ended)
      throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    HealthFile health =
        HealthFile.start(Invocation.of(spec).environment(), /* needsPeers= */ false);
    try (DevCluster cluster = start(directory)) {
      NodeLog.reportStartupCache();
      if (!awaitLeaders(cluster) && !interruption.isRequested()) {
        throw new CommandFailure(
            ExitCode.UNHEALTHY, "the cluster did not elect leaders within one minute");
      }
      if (!interruption.isRequested()) {
        applyDefinitions(cluster);
      }
      List<FunesNode> nodes = cluster.nodes();
      health.follow(() -> nodes.stream().allMatch(EmbeddedNodes::isReady));
      network.notes(cluster).forEach(this::note);
      out.print(
          new DevWelcome(cluster, network.listeners(), security, Invocation.of(spec).environment())
              .text(directory, data == null));
      out.flush();
      ended.await();
    }
  }

  private void applyDefinitions(DevCluster cluster) throws IOException {

    for (Path file : definitions) {
      EmbeddedNodes.applyDefinitions(cluster.nodes().getFirst(), file).forEach(this::note);
    }
  }

  private void note(String text) {
    PrintWriter err = spec.commandLine().getErr();
    err.println("note: " + text);
    err.flush();
  }

  private boolean awaitLeaders(DevCluster cluster) throws InterruptedException {
    try (WaitReason _ =
        new WaitMessages(spec.commandLine().getErr()).begin("the nodes to elect leaders")) {
      return cluster.awaitReady(LEADERS_MILLIS_MAX);
    }
  }

  private DevCluster start(Path directory) throws IOException {
    try {
      security =
          secure
              ? DevSecurity.in(directory.resolve("security"), TlsMode.REQUIRED, List.of())
              : null;
      return network.start(
          directory,
          security,
          objectStore == null ? null : new StoreSettings.Directory(objectStore.toAbsolutePath()));
    } catch (StartException e) {
      throw new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()), null, e);
    }
  }
}
