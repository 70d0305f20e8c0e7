package dev.funes.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceLoginTest {
  private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

  @AutoClose private final ServerSocket port;

  SourceLoginTest() throws IOException {
    port = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
  }

  @ParameterizedTest
  @CsvSource({
    "sasl.username, ann, requires sasl.jaas.config; sasl.username is a setting of librdkafka",
    "sasl.jaas.config, example.Absent required;, FUNES_MIRROR_CLASSPATH",
    "sasl.client.callback.handler.class, example.Absent, FUNES_MIRROR_CLASSPATH"
  })
  void anUnusableSettingIsExplained(String key, String value, String advice) {
    SourceLogin login =
        login(Map.of("security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", key, value));

    assertThatThrownBy(login::openAdmin).hasMessageContaining(advice);
  }

  @Test
  void aTokenLoginNeedsOnlyItsUrlToBeAllowed(@TempDir Path directory) throws IOException {
    String claims =
        Base64.getUrlEncoder()
            .encodeToString("{\"sub\":\"ann\",\"exp\":9999999999}".getBytes(UTF_8));
    String url = "file:" + Files.writeString(directory.resolve("token"), "e30." + claims + ".c2ln");
    SourceLogin login =
        login(
            Map.of(
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.jaas.config",
                OAuthBearerLoginModule.class.getName() + " required;",
                "sasl.login.callback.handler.class",
                OAuthBearerLoginCallbackHandler.class.getName(),
                "sasl.oauthbearer.token.endpoint.url",
                url));
    assertThatThrownBy(login::openAdmin).hasMessageContainingAll(ALLOWED_URLS, "FUNES_JAVA_OPTS");

    System.setProperty(ALLOWED_URLS, url);
    try {
      login.openAdmin().close(Duration.ZERO);
    } finally {
      System.clearProperty(ALLOWED_URLS);
    }
  }

  @ParameterizedTest
  @CsvSource({"15030300020250, requires TLS", "485454502f312e31, is not a Kafka port"})
  void anotherProtocolIsNotTakenForAHugeResponse(String response, String message) {
    respondOnce(response);

    assertThatThrownBy(login(Map.of())::openAdmin).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({
    "00000011 00000000 0021 00000001 0005504c41494e, requires a SASL login (PLAIN)",
    "0000000a 00000000 0022 00000000, advertised addresses"
  })
  void aTimeoutIsExplainedByTheSaslHandshake(String response, String message) {
    respondOnce(response);

    assertThat(login(Map.of()).explain(MirrorException.ofSource("kafka", new TimeoutException())))
        .hasMessageContaining(message);
  }

  private SourceLogin login(Map<String, String> properties) {
    return new SourceLogin("127.0.0.1:" + port.getLocalPort(), properties, Duration.ofSeconds(30));
  }

  private void respondOnce(String hex) {
    Thread.startVirtualThread(() -> {
      try (Socket socket = port.accept()) {
        var request = new DataInputStream(socket.getInputStream());
        request.skipNBytes(request.readInt());
        socket.getOutputStream().write(HexFormat.of().parseHex(hex.replace(" ", "")));
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    });
  }
}
