package dev.funes.kafkaclients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.readme.ShellSession;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Kafka clients that do not run on the JVM authenticate over TLS. */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // JUnit and openShell() set the fields
final class SecureKafkaClientsTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("kafka").withSecurity();

  private static final String PASSWORD = "test-password";
  private static final List<String> MECHANISMS = List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512");
  private static final String WITH_CERTIFICATE =
      " -X security.protocol=SSL -X ssl.certificate.location=\"$CERTIFICATE_FILE\""
          + " -X ssl.key.location=\"$KEY_FILE\"";

  @TempDir Path scratch;
  private ShellSession shell;

  @BeforeAll
  static void createUser() {
    ClientConfig config =
        ClientConfig.builder()
            .servers(CLUSTER.addresses())
            .tls(CLUSTER.caFile())
            .certificate(CLUSTER.certificateFile("admin"), CLUSTER.keyFile("admin"))
            .build();
    try (Admin admin = Admin.open(config)) {
      admin.security().createUser("admin", PASSWORD);
    }
  }

  @BeforeEach
  void openShell() throws IOException {
    Map<String, String> environment =
        Map.of(
            "PATH", System.getenv("PATH"),
            "BROKERS", CLUSTER.addresses("kafka"),
            "CA_FILE", CLUSTER.caFile().toString(),
            "CERTIFICATE_FILE", CLUSTER.certificateFile("admin").toString(),
            "KEY_FILE", CLUSTER.keyFile("admin").toString(),
            "PASSWORD", PASSWORD);
    shell = new ShellSession(Client.DIRECTORY, scratch, environment);
  }

  @AfterEach
  void closeShell() {
    shell.close();
  }

  @Test
  void kcatUsesEachMechanismAndACertificate() throws Exception {
    for (String mechanism : MECHANISMS) {
      shell.run(
          ("echo %2$s | %1$s -P -t kcat -X security.protocol=SASL_SSL -X sasl.mechanism=%2$s"
                  + " -X sasl.username=admin -X sasl.password=$PASSWORD")
              .formatted(kcat(), mechanism));
    }
    assertOneRecordPerMechanism("kcat");
  }

  @Test
  void pythonUsesEachMechanism() throws Exception {
    produceWithEachMechanism(Client.PYTHON, "sasl_login.py", "python");
  }

  @Test
  void kafkajsUsesEachMechanism() throws Exception {
    produceWithEachMechanism(Client.KAFKAJS, "sasl-login.js", "kafkajs");
  }

  private void produceWithEachMechanism(Client client, String program, String topic)
      throws Exception {
    for (String mechanism : MECHANISMS) {
      shell.run(String.join(" ", client.require(), program, topic, mechanism));
    }
    assertOneRecordPerMechanism(topic);
  }

  private void assertOneRecordPerMechanism(String topic) throws Exception {
    assertThat(shell.run(kcat() + WITH_CERTIFICATE + " -C -e -t " + topic))
        .containsExactlyInAnyOrderElementsOf(MECHANISMS);
  }

  private static String kcat() throws Exception {
    return Client.KCAT.require() + " -b $BROKERS -m 60 -X ssl.ca.location=\"$CA_FILE\"";
  }
}
