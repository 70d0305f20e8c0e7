package dev.funes.store.testing;

import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import dev.funes.store.StoreSettings;
import dev.funes.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A SeaweedFS process on loopback, with static credentials and without telemetry. */
public final class SeaweedFs implements AutoCloseable {
  private static final long START_SECONDS_MAX = 120;
  private static final List<String> PORT_OPTIONS =
      List.of(
          "s3.port",
          "s3.port.grpc",
          "master.port",
          "master.port.grpc",
          "volume.port",
          "volume.port.grpc",
          "filer.port",
          "filer.port.grpc");

  private final Path directory;
  private final int port;
  private final Process process;

  private SeaweedFs(Path directory, int port, Process process) {
    this.directory = directory;
    this.port = port;
    this.process = process;
  }

  /** Whether a test should run: if {@code weed} is on the PATH, and always in CI. */
  public static boolean isExpected() {
    return System.getenv("CI") != null
        || Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .anyMatch(each -> Files.isExecutable(Path.of(each, "weed")));
  }

  /** Starts a server that keeps its files in a directory, and waits until it accepts writes. */
  public static SeaweedFs start(Path directory) throws IOException {
    Files.createDirectories(directory.resolve("data"));
    Files.writeString(directory.resolve("access-key-id"), "funes-test\n");
    Files.writeString(directory.resolve("secret-access-key"), "funes-test-secret\n");
    Files.writeString(
        directory.resolve("s3.json"),
        """
        {"identities": [{"name": "test", "actions": ["Admin", "Read", "List", "Write"],
          "credentials": [{"accessKey": "funes-test", "secretKey": "funes-test-secret"}]}]}
        """);
    List<String> command =
        new ArrayList<>(
            List.of(
                "weed",
                "server",
                "-dir=data",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=32",
                "-volume.minFreeSpace=0",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.ip.bind=127.0.0.1",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0",
                "-s3.config=s3.json"));
    List<Integer> ports = FreePorts.pick(PORT_OPTIONS.size());
    for (int i = 0; i < ports.size(); i++) {
      command.add("-" + PORT_OPTIONS.get(i) + "=" + ports.get(i));
    }
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("weed.log").toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    SeaweedFs server = new SeaweedFs(directory, ports.getFirst(), builder.start());
    try {
      server.awaitWritable();
      return server;
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
  }

  /**
   * Returns the settings for a part of the server's bucket.
   *
   * @param prefix empty, or ending in a slash
   */
  public StoreSettings.S3 settings(String prefix) {
    return new StoreSettings.S3(
        "funes",
        prefix,
        URI.create("http://127.0.0.1:" + port),
        StoreSettings.S3.REGION_DEFAULT,
        true,
        directory.resolve("access-key-id"),
        directory.resolve("secret-access-key"),
        StoreSettings.S3.TIMEOUT_MILLIS_DEFAULT);
  }

  /** SeaweedFS creates the bucket when an administrator first writes to it. */
  private void awaitWritable() throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS_MAX);
    try (ObjectStore store = settings("").open()) {
      while (true) {
        try {
          store.put("probe", new byte[1]);
          store.delete("probe");
          return;
        } catch (StoreException e) {
          if (!process.isAlive() || System.nanoTime() - deadline > 0) {
            throw new IOException(
                "SeaweedFS did not start:\n" + Files.readString(directory.resolve("weed.log")), e);
          }
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
      }
    }
  }

  /** Kills the server, which clients see as an outage. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
