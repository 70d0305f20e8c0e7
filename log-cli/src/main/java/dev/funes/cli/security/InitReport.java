package dev.funes.cli.security;

import dev.funes.security.tls.TlsMode;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** Prints what {@code security init} has created and what to do next. */
record InitReport(PrintWriter out, Path config, List<NodeFiles> nodes) {

  void created(boolean addedSection, Instant expiry) {
    out.printf("Created a CA, and certificates that expire on %s.%n", SecurityFormat.date(expiry));
    if (addedSection) {
      out.printf("Added the security section to %s.%n", SecurityFormat.path(config));
    }
  }

  void files(Path caKey, String user, UserFiles admin) {
    out.printf("%nCopy these files to the nodes, and keep their relative paths:%n");
    out.printf("  every node: %s%n", SecurityFormat.paths(config, nodes.getFirst().ca()));
    for (NodeFiles node : nodes) {
      out.printf(
          "  node %d only: %s%n", node.id(), SecurityFormat.paths(node.certificate(), node.key()));
    }
    out.printf("%nKeep these private, and copy them to no node:%n");
    out.printf("  the CA key, which can issue any certificate: %s%n", SecurityFormat.path(caKey));
    out.printf(
        "  the super-user %s: %s%n", user, SecurityFormat.paths(admin.certificate(), admin.key()));
    if (!NodeFiles.kafkaServers(nodes).isEmpty()) {
      out.printf(
          "  the same for Kafka clients: %s%n", SecurityFormat.path(admin.kafkaProperties()));
    }
  }

  void nextSteps(String profile, boolean isDefault, Path profiles) {
    out.printf(
        "%nSaved the %sprofile %s in %s.%n",
        isDefault ? "default " : "", profile, SecurityFormat.path(profiles));
    if (nodes.getFirst().security().tls().mode() != TlsMode.REQUIRED) {
      out.printf(
          """

          Next, restart the nodes one at a time in each of these steps:
            1. With tls-mode: allowed. Then run 'funes profile use %s', and create users and rules.
            2. With tls-mode: preferred. Then move every client to TLS.
            3. With tls-mode: required. Until then, plaintext clients have full access.
          """,
          profile);
      return;
    }
    out.printf(
        """

        Next, start each node, and then check the cluster and add a user:
          funes server --config %s --node %d
        %s  funes cluster status --wait-healthy
          funes user create alice
          funes acl add alice --producer --topic orders
        """,
        SecurityFormat.path(config),
        nodes.getFirst().id(),
        isDefault ? "" : "  funes profile use " + profile + "\n");
  }
}
