package dev.funes.cli.security;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.PrivateFiles;
import dev.funes.security.pki.CertificateAuthority;
import dev.funes.security.pki.CertifiedKey;
import dev.funes.security.tls.Pem;
import dev.funes.security.tls.TlsFileException;
import dev.funes.server.StartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "issue",
    description = {
      "Create or renew the certificate of a node or a user, with a new key.",
      "A renewed node certificate keeps its host names. The previous certificate stays valid until"
          + " it expires."
    },
    footer = {
      "%nExamples:",
      "  funes security issue --config cluster.yaml --node 4",
      "  funes security issue --config cluster.yaml --node 1 --host funes.example.net",
      "  funes security issue --config cluster.yaml --user alice --days 90"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class IssueCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private CertificateOptions options;

  @ArgGroup(multiplicity = "1")
  private Holder holder;

  static final class Holder {
    @Option(
        names = "--node",
        paramLabel = "ID",
        required = true,
        description = "A node that the configuration file lists.")
    private @Nullable Integer node;

    @Option(
        names = "--user",
        paramLabel = "NAME",
        required = true,
        description = "A user. It needs access rules, but no 'funes user create'.")
    private @Nullable String user;
  }

  @Override
  public Integer call() throws IOException {
    try {
      List<NodeFiles> nodes = NodeFiles.of(options.config, options.nodes());
      if (holder.user != null) {
        issueUser(holder.user, nodes);
      } else {
        issueNode(Objects.requireNonNull(holder.node), nodes);
      }
    } catch (StartException | TlsFileException e) {
      throw new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()), null, e);
    }
    return ExitCode.OK;
  }

  private void issueNode(int id, List<NodeFiles> nodes) throws IOException {
    NodeFiles node =
        nodes.stream()
            .filter(each -> each.id() == id)
            .findFirst()
            .orElseThrow(() ->
                new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "%s has no node %d; add it to 'nodes' first".formatted(options.config, id)));
    if (node.certificate().equals(node.key())) {
      throw new CommandFailure(
          ExitCode.USAGE, options.config + ": certificate and key must be different files");
    }
    CertificateAuthority authority = authority(node);
    Instant expiry = expiry(authority);
    Set<String> hosts =
        node.hosts(
            Stream.concat(node.certifiedHosts().stream(), options.hosts().stream()).toList());
    CertifiedKey issued = node.issue(authority, hosts, expiry);
    Files.createDirectories(PrivateFiles.directoryOf(node.certificate()));
    Files.createDirectories(PrivateFiles.directoryOf(node.key()));
    issued.write(node.certificate(), node.key());
    spec.commandLine()
        .getOut()
        .printf(
            """
            Issued a certificate for node %1$d (%2$s) that expires on %3$s.
            Copy to node %1$d only: %4$s
            A running node loads them without a restart. A new node also needs: %5$s
            """,
            id,
            String.join(", ", hosts),
            SecurityFormat.date(expiry),
            SecurityFormat.paths(node.certificate(), node.key()),
            SecurityFormat.paths(options.config, node.ca()));
  }

  private void issueUser(String user, List<NodeFiles> nodes) throws IOException {
    if (!options.hosts().isEmpty()) {
      throw new ParameterException(spec.commandLine(), "--host applies only to --node");
    }
    CertificateAuthority authority = authority(nodes.getFirst());
    Instant expiry = expiry(authority);
    UserFiles files = UserFiles.in(options.adminDirectory(), user, nodes.getFirst().caForClients());
    if (files.ca() != null) {
      var _ = Pem.certificates(files.ca()); // Fail before a key is replaced.
    }
    authority.issueUser(user, expiry).write(files.certificate(), files.key());
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        """
        Issued a certificate for user %s that expires on %s. To connect with it:
          funes profile set NAME --server %s %s --tls-cert %s --tls-key %s
        """,
        user,
        SecurityFormat.date(expiry),
        Hints.quoted(NodeFiles.servers(nodes)),
        files.ca() == null ? "--tls" : "--tls-ca " + SecurityFormat.path(files.ca()),
        SecurityFormat.path(files.certificate()),
        SecurityFormat.path(files.key()));
    String kafka = NodeFiles.kafkaServers(nodes);
    if (!kafka.isEmpty()) {
      files.writeKafkaProperties(kafka);
      out.printf("Settings for Kafka clients: %s%n", SecurityFormat.path(files.kafkaProperties()));
    }
  }

  private CertificateAuthority authority(NodeFiles node) {
    Path key = options.adminDirectory().resolve(InitCommand.CA_KEY);
    if (!Files.exists(key)) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "the CA key %s does not exist; name its directory with --admin-dir"
              .formatted(SecurityFormat.path(key)));
    }
    return CertificateAuthority.read(node.ca(), key);
  }

  /** A certificate is of no use after its authority has expired. */
  private Instant expiry(CertificateAuthority authority) {
    Instant limit = authority.own().certificate().getNotAfter().toInstant();
    if (limit.isBefore(Instant.now())) {
      throw new CommandFailure(ExitCode.FAILED, "the CA expired on " + SecurityFormat.date(limit));
    }
    return Collections.min(List.of(options.expiry(), limit));
  }
}
