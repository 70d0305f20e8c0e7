package dev.funes.chaos.cluster;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.TopicSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Secures a cluster with the commands that an operator would use, and locates their files. */
public final class SecuritySetup {
  /** The user of the workload. */
  public static final String USER = "chaos";

  private static final String PROFILE = "chaos-admin";

  private final Path funes;
  private final Path directory;
  private final String password = UUID.randomUUID().toString();

  private SecuritySetup(Path funes, Path directory) {
    this.funes = funes;
    this.directory = directory;
  }

  /** Creates the certificates and adds a security section to the configuration file. */
  static SecuritySetup init(Path funes, Path config) throws IOException {
    SecuritySetup setup = new SecuritySetup(funes, config.resolveSibling(""));
    setup.funes("", "security", "init", "--config", config.toString());
    return setup;
  }

  /**
   * Creates the user on a running cluster, with the rights to produce to and consume from the
   * workload's topics. Then verifies that the cluster enforces authentication and authorization.
   */
  public void addUser(String servers, String topicPrefix) throws IOException {
    funes(password + "\n", "user", "create", USER, "--password-file", "-", "--server", servers);
    funes(
        "",
        "acl",
        "add",
        USER,
        "--producer",
        "--consumer",
        "--topic-prefix",
        topicPrefix,
        "--group",
        "*",
        "--server",
        servers);
    requireRejected(ClientConfig.builder().servers(servers).tls(ca()), ErrorCode.UNAUTHENTICATED);
    requireRejected(
        ClientConfig.builder().servers(servers).tls(ca()).password(USER, password),
        ErrorCode.PERMISSION_DENIED);
  }

  /** Lets the user write under the transactional ids with a prefix. */
  public void allowTransactions(String servers, String idPrefix) throws IOException {
    funes(
        "",
        "acl",
        "add",
        USER,
        "--operation",
        "write",
        "--transactional-id-prefix",
        idPrefix,
        "--server",
        servers);
  }

  private static void requireRejected(ClientConfig.Builder config, ErrorCode expected)
      throws IOException {
    String result = "success";
    try (Admin admin = Admin.open(config.build())) {
      admin.createTopic("forbidden", 1, TopicSettings.DEFAULTS);
    } catch (FunesException e) {
      if (e.code() == expected) {
        return;
      }
      result = e.code() + ": " + e.getMessage();
    }
    throw new IOException(
        "creating a topic without the right to must fail with %s, but got %s"
            .formatted(expected, result));
  }

  /** Adds the administrator's certificate to a client's settings. */
  public ClientConfig.Builder asAdmin(ClientConfig.Builder config) {
    Path files = directory.resolve("security-admin");
    return config
        .tls(ca())
        .certificate(files.resolve("user-admin.pem"), files.resolve("user-admin.key"));
  }

  public String password() {
    return password;
  }

  public Path ca() {
    return directory.resolve("security/ca.pem");
  }

  public Path nodeCertificate(int nodeId) {
    return directory.resolve("security/node-" + nodeId + ".pem");
  }

  public Path nodeKey(int nodeId) {
    return directory.resolve("security/node-" + nodeId + ".key");
  }

  /** Runs a command with a profile in the run's directory, separate from the user's profiles. */
  private void funes(String input, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.addAll(
        List.of(
            "env", "FUNES_PROFILES_FILE=" + directory.resolve("profiles.yaml"), funes.toString()));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--profile", PROFILE));
    Shell.must(command, input);
  }
}
