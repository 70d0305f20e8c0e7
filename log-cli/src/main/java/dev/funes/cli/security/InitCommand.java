package dev.funes.cli.security;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Invocation;
import dev.funes.cli.common.ProfileFile;
import dev.funes.cli.common.Profiles;
import dev.funes.security.pki.CertificateAuthority;
import dev.funes.security.tls.TlsFileException;
import dev.funes.security.tls.TlsMode;
import dev.funes.server.ConfigAddition;
import dev.funes.server.NodeConfig;
import dev.funes.server.SecurityConfig;
import dev.funes.server.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "init",
    description = {
      "Create a certificate authority (CA), a certificate for every node and one for the"
          + " administrator, and a profile that uses it.",
      "Adds a security section to the configuration file, unless it has one. Overwrites nothing."
    },
    footer = {
      "%nExamples:",
      "  funes security init --config cluster.yaml",
      "  funes security init --config cluster.yaml --tls-mode allowed    (a running cluster)"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class InitCommand implements Callable<Integer> {
  static final String CA_KEY = "ca.key";

  private static final String ADMIN = "admin";

  @Spec private CommandSpec spec;
  @Mixin private CertificateOptions options;

  @Option(
      names = "--tls-mode",
      paramLabel = "MODE",
      description =
          "Use allowed to move a running cluster to TLS without downtime. Default: required.")
  private @Nullable TlsMode mode;

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description = "Name of the new profile. Default: the name of the cluster.")
  private @Nullable String profileName;

  @Override
  public Integer call() throws IOException {
    try {
      List<NodeConfig> current = options.nodes();
      ConfigAddition addition =
          current.getFirst().security() == null
              ? ConfigAddition.of(options.config, section())
              : null;
      create(NodeFiles.of(options.config, addition == null ? current : addition.nodes()), addition);
    } catch (StartException | TlsFileException e) {
      throw new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()), null, e);
    }
    return ExitCode.OK;
  }

  private List<String> section() {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "security:",
                "  ca: security/ca.pem",
                "  certificate: 'security/node-{id}.pem'",
                "  key: 'security/node-{id}.key'",
                "  super-users: [" + ADMIN + "]"));
    if (mode != null && mode != TlsMode.REQUIRED) {
      lines.add("  tls-mode: " + mode.name().toLowerCase(Locale.ROOT));
    }
    return lines;
  }

  private void create(List<NodeFiles> nodes, @Nullable ConfigAddition addition) throws IOException {
    NodeFiles first = nodes.getFirst();
    validate(nodes);
    Instant expiry = options.expiry();
    List<String> furtherHosts = options.hosts();
    Path caKey = options.adminDirectory().resolve(CA_KEY);
    Set<String> superUsers = first.security().superUsers();
    String user = superUsers.contains(ADMIN) ? ADMIN : Collections.min(superUsers);
    UserFiles admin = UserFiles.in(options.adminDirectory(), user, first.caForClients());
    String kafka = NodeFiles.kafkaServers(nodes);
    String profile =
        Objects.requireNonNullElse(profileName, first.config().placement().clusterId());
    ProfileFile profiles = ProfileFile.of(Invocation.of(spec).environment());

    List<Path> files = new ArrayList<>(List.of(first.ca(), caKey));
    nodes.forEach(node -> files.addAll(List.of(node.certificate(), node.key())));
    files.addAll(List.of(admin.certificate(), admin.key(), admin.kafkaProperties()));
    Profiles saved;
    try (NewFiles created = new NewFiles()) {
      created.reserve(files, options.adminDirectory());
      CertificateAuthority authority =
          CertificateAuthority.create(
              Instant.now().plus(Duration.ofDays(CertificateOptions.DAYS_MAX)));
      authority.own().write(first.ca(), caKey);
      for (NodeFiles node : nodes) {
        node.issue(authority, node.hosts(furtherHosts), expiry)
            .write(node.certificate(), node.key());
      }
      authority.issueUser(user, expiry).write(admin.certificate(), admin.key());
      if (!kafka.isEmpty()) {
        admin.writeKafkaProperties(kafka);
      }
      saved = profiles.update(existing -> withProfile(existing, profile, admin, nodes));
      created.keep();
    }
    if (addition != null) {
      addition.write();
    }
    InitReport report = new InitReport(spec.commandLine().getOut(), options.config, nodes);
    report.created(addition != null, expiry);
    report.files(caKey, user, admin);
    report.nextSteps(profile, profile.equals(saved.defaultName()), profiles.path());
  }

  private void validate(List<NodeFiles> nodes) {
    SecurityConfig security = nodes.getFirst().security();
    String problem = null;
    if (mode != null && mode != security.tls().mode()) {
      problem = "--tls-mode differs from the security section; set tls-mode there";
    } else if (security.superUsers().isEmpty()) {
      problem = "super-users must name the administrator";
    } else if (nodes.stream().map(NodeFiles::ca).distinct().count() > 1) {
      problem = "ca must be the same file for every node";
    }
    if (problem != null) {
      throw new CommandFailure(ExitCode.USAGE, options.config + ": " + problem);
    }
  }

  /** During a migration, a default profile would fail on the nodes that have not restarted yet. */
  private static Profiles withProfile(
      Profiles existing, String name, UserFiles admin, List<NodeFiles> nodes) {
    if (existing.byName().containsKey(name)) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "profile '%s' already exists; choose another name with --profile, or remove it"
              .formatted(name));
    }
    Profiles added = existing.with(name, admin.profile(NodeFiles.servers(nodes)));
    boolean isRequired = nodes.getFirst().security().tls().mode() == TlsMode.REQUIRED;
    return existing.byName().isEmpty() && isRequired ? added.withDefault(name) : added;
  }
}
