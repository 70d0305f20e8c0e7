package dev.funes.store.testing;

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
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** A SeaweedFS process on loopback, with static credentials and without telemetry. */
public final class SeaweedFs implements AutoCloseable {
  public static final String BUCKET = "funes";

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

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + port);
  }

  public Path accessKeyIdFile() {
    return directory.resolve("access-key-id");
  }

  public Path secretAccessKeyFile() {
    return directory.resolve("secret-access-key");
  }

  /** Uses the SDK directly, because the tests of log-store depend on this module. */
  private S3Client client() {
    return S3Client.builder()
        .defaultsMode(DefaultsMode.STANDARD)
        .endpointOverride(endpoint())
        .region(Region.US_EAST_1)
        .forcePathStyle(true)
        .credentialsProvider(() -> AwsBasicCredentials.create("funes-test", "funes-test-secret"))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
        .httpClientBuilder(Apache5HttpClient.builder())
        .overrideConfiguration(all -> all.defaultProfileFile(ProfileFile.aggregator().build()))
        .build();
  }

  /** SeaweedFS creates the bucket when an administrator first writes to it. */
  private void awaitWritable() throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS_MAX);
    try (S3Client client = client()) {
      while (true) {
        try {
          client.putObject(put -> put.bucket(BUCKET).key("probe"), RequestBody.fromString("1"));
          client.deleteObject(delete -> delete.bucket(BUCKET).key("probe"));
          return;
        } catch (SdkException e) {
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
