package dev.funes.server.testing;

import static dev.funes.server.config.ConfiguredNodes.LISTENERS;

import dev.funes.io.Directories;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The process that {@code funes-testkit} starts: one node with every listener. It writes their
 * addresses, or an {@code error}, to {@code result.properties}, and runs until its standard input
 * closes. A shutdown waits for the start to finish.
 */
final class TestkitMain {
  private static final int ATTEMPTS_MAX = 3;

  private final Path directory;
  private final FunesCluster cluster;

  private TestkitMain(Path directory, FunesCluster cluster) {
    this.directory = directory;
    this.cluster = cluster;
  }

  /** The arguments are a directory, which is deleted on exit, and any definitions files. */
  public static void main(String[] args) throws IOException {
    FunesCluster cluster =
        FunesCluster.ofNodes(1)
            .withInitialRebalanceDelayMillis(0)
            .withListener("aws", Map.of("options", List.of("accept-unenforced-attributes")));
    for (String listener : LISTENERS) {
      cluster = cluster.withListener(listener);
    }
    for (int i = 1; i < args.length; i++) {
      cluster = cluster.withDefinitions(Path.of(args[i]));
    }
    TestkitMain server = new TestkitMain(Path.of(args[0]), cluster);
    Runtime.getRuntime().addShutdownHook(new Thread(server::stop, "testkit-stop"));
    try {
      server.startAndReport();
      System.in.transferTo(OutputStream.nullOutputStream());
    } finally {
      System.exit(0);
    }
  }

  private synchronized void startAndReport() throws IOException {
    Properties result = new Properties();
    try {
      start(1);
      result.setProperty("grpc", cluster.addresses());
      LISTENERS.forEach(listener -> result.setProperty(listener, cluster.addresses(listener)));
    } catch (RuntimeException | LinkageError e) {
      if (!(e instanceof IllegalArgumentException)) {
        LoggerFactory.getLogger(TestkitMain.class).error("the node did not start", e);
      }
      result.setProperty("error", Objects.requireNonNullElse(e.getMessage(), e.toString()));
    }
    Path partial = directory.resolve("result.partial");
    try (Writer text = Files.newBufferedWriter(partial)) {
      result.store(text, null);
    }
    Files.move(partial, directory.resolve("result.properties"), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Servers that start at the same time can pick the same free port. */
  private void start(int attempt) {
    try {
      cluster.start();
    } catch (RuntimeException e) {
      if (attempt == ATTEMPTS_MAX || !isPortInUse(e)) {
        throw e;
      }
      cluster.close();
      start(attempt + 1);
    }
  }

  private static boolean isPortInUse(@Nullable Throwable failure) {
    return failure != null && (failure instanceof BindException || isPortInUse(failure.getCause()));
  }

  private synchronized void stop() {
    cluster.close();
    try {
      Directories.deleteTree(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
