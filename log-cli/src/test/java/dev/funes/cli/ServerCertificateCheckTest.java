package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands that need no node say about a server certificate and a JWKS URL. */
final class ServerCertificateCheckTest {
  private static final String CONFIG =
      """
      cluster: c
      data: /d
      nodes:
        - {id: 1, host: '::1', port: 1, raft-port: 2, kafka-port: 3, kafka-advertised-host: K.a.test}
      security:
        ca: ca.pem
        certificate: node-{id}.pem
        key: node-{id}.key
        super-users: [admin]
        server-certificate: server.pem
        server-key: server.key
        server-ca: company.pem
      """;

  private static CompanyAuthority company;
  @TempDir Path directory;
  private Home home;

  @BeforeAll
  static void createAuthority() throws Exception {
    company = new CompanyAuthority();
  }

  @BeforeEach
  void writeFiles() throws Exception {
    home = new Home(directory);
    company.writeRoot(directory);
    company.install(company.issue(90, "::1", "*.a.test"), directory);
    run("security init -c %s", CONFIG).succeeded();
  }

  @Test
  void everyAdvertisedHostNeedsANameOrAWildcard() throws Exception {
    check(CONFIG).succeeded();
    for (String host : List.of("a.test", "x.k.a.test", "127.0.0.1")) {
      check(CONFIG.replace("K.a.test", host))
          .failedWith(1, "server.pem has no subject alternative name for " + host);
    }
    check(CONFIG.replace("'::1'", "inner")).failedWith(1, "alternative name for inner");
    check(CONFIG.replace("'::1'", "inner, advertised-host: g.a.test")).succeeded();
  }

  @Test
  void anUnusableFileIsNamedWithTheCause() throws Exception {
    check(CONFIG.replace("server-key: server.key", ""))
        .failedWith(1, "missing 'security.server-key'");
    check(CONFIG.replace("server.key", "node-1.key")).failedWith(1, "node-1.key is not the key");
    check(CONFIG.replace("server.pem", "none.pem")).failedWith(1, "none.pem does not exist");
    check(CONFIG.replace("server.", "security-admin/user-admin."))
        .failedWith(1, "usage serverAuth");
    company
        .issue(90, "::1", "k.a.test")
        .write(directory.resolve("server.pem"), directory.resolve("server.key"));
    check(CONFIG).failedWith(1, "lacks its intermediate certificates");
    company.install(company.issue(-1, "::1", "k.a.test"), directory);
    check(CONFIG).failedWith(1, "server.pem expired at");
  }

  @Test
  void usersTrustTheServerCaOrElseTheirSystem() throws Exception {
    String issue = "security issue -c %s --user bob";
    assertThat(run(issue, CONFIG).succeeded().text()).containsPattern("--tls-ca \\S*company.pem");

    assertThat(run(issue, CONFIG.replace("server-ca: company.pem", "")).succeeded().text())
        .contains(" --tls --tls-cert");
    assertThat(directory.resolve("security-admin/user-bob.properties"))
        .content()
        .doesNotContain("truststore");
  }

  @Test
  void aJwksUrlThatCannotBeUsedGivesAWarning() throws Exception {
    try (IdentityProvider provider = new IdentityProvider(company)) {
      String config = CONFIG + "  issuers: " + provider.settings();
      assertThat(check(config).succeeded().err()).isEmpty();
      assertThat(check(config.replace("jwks-ca: company.pem,", "")).succeeded().err())
          .contains("failed the TLS handshake");
      assertThat(check(config.replace("//127.0.0.1", "//localhost")).succeeded().err())
          .contains("failed the TLS handshake");
      assertThat(check(config.replace("/keys", "/other")).succeeded().err()).contains("HTTP 404");
      check(config.replace("jwks-ca: company", "jwks-ca: none"))
          .failedWith(1, "none.pem does not exist");
    }
  }

  private Cli.Result check(String config) throws IOException {
    return run("server --check-config %s", config);
  }

  private Cli.Result run(String command, String config) throws IOException {
    return home.run(command, Files.writeString(directory.resolve("cluster.yaml"), config));
  }
}
