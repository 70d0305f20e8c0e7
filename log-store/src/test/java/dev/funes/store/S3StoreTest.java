package dev.funes.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.funes.store.StoreException.Kind;
import dev.funes.store.testing.SeaweedFs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class S3StoreTest extends StoreContract {
  private static SeaweedFs server;

  private final StoreSettings.S3 settings =
      new StoreSettings.S3(
          SeaweedFs.BUCKET,
          UUID.randomUUID() + "/",
          server.endpoint(),
          StoreSettings.S3.REGION_DEFAULT,
          true,
          server.accessKeyIdFile(),
          server.secretAccessKeyFile(),
          StoreSettings.S3.TIMEOUT_MILLIS_DEFAULT);
  private final ObjectStore store = settings.open();

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    assumeTrue(SeaweedFs.isExpected(), "weed is not on the PATH");
    server = SeaweedFs.start(directory);
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Override
  ObjectStore store() {
    return store;
  }

  private ObjectStore with(URI endpoint, long timeoutMillis, Map<String, String> environment) {
    return new S3Store(
        new StoreSettings.S3(
            "funes", settings.prefix(), endpoint, "us-east-1", true, null, null, timeoutMillis),
        environment::get);
  }

  private static Map<String, String> secret(String secret) {
    return Map.of("AWS_ACCESS_KEY_ID", "funes-test", "AWS_SECRET_ACCESS_KEY", secret);
  }

  @Test
  void credentialsComeFromTheEnvironmentAndStayOutOfErrors() throws IOException {
    try (ObjectStore right = with(settings.endpoint(), 30_000, secret("funes-test-secret\r\n"));
        ObjectStore marked = with(settings.endpoint(), 30_000, secret("\uFEFFfunes-test-secret"));
        ObjectStore wrong = with(settings.endpoint(), 30_000, secret("hunter2"));
        ObjectStore none = with(settings.endpoint(), 30_000, Map.of())) {
      assertThat(right.list("")).isEmpty();
      assertThatThrownBy(() -> wrong.list(""))
          .hasMessageContaining("HTTP 403")
          .hasMessageNotContaining("hunter2");
      assertFails(Kind.UNAVAILABLE, "AWS_SECRET_ACCESS_KEY must hold only", () -> marked.list(""));
      assertFails(Kind.UNAVAILABLE, "set AWS_ACCESS_KEY_ID", () -> none.list(""));
    }
  }

  @Test
  void aStoreThatNeverRespondsTimesOut() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        ObjectStore hanging =
            with(URI.create("http://127.0.0.1:" + silent.getLocalPort()), 300, secret("x"))) {
      assertFails(Kind.UNAVAILABLE, "cannot read s3://funes/", () -> hanging.get("a"));
      assertFails(Kind.UNAVAILABLE, "cannot write", () -> hanging.put("a", new byte[8 << 20]));
    }
  }
}
