package dev.funes.cli.security;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cluster.HostPort;
import dev.funes.server.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that {@code security init} and {@code security issue} share. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
final class CertificateOptions {
  static final int DAYS_MAX = 3_650;

  @Option(
      names = {"-c", "--config"},
      required = true,
      paramLabel = "FILE",
      description = "The cluster's configuration file.")
  Path config;

  @Option(
      names = "--admin-dir",
      paramLabel = "DIR",
      description =
          "Directory for the CA key and the users' certificates. Default: security-admin, next to"
              + " the configuration file.")
  private @Nullable Path adminDirectory;

  @Option(
      names = "--host",
      paramLabel = "HOST",
      split = ",",
      description = "Further host names or IP addresses of nodes, such as a load balancer's.")
  private List<String> hosts = List.of();

  @Option(
      names = "--days",
      paramLabel = "N",
      defaultValue = "365",
      description = "How long a node or user certificate is valid. Default: ${DEFAULT-VALUE}.")
  private int days;

  List<NodeConfig> nodes() {
    if (Files.notExists(config)) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "--config: no such file: " + config);
    }
    return NodeConfig.loadAll(config, false);
  }

  Path adminDirectory() {
    return adminDirectory != null ? adminDirectory : config.resolveSibling("security-admin");
  }

  List<String> hosts() {
    for (String host : hosts) {
      if (!HostPort.isHost(host) || HostPort.isWildcard(host)) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "--host: '" + host + "' is not a host name or an IP address without a port");
      }
    }
    return hosts;
  }

  Instant expiry() {
    if (days < 1 || days > DAYS_MAX) {
      throw new CommandFailure(
          ExitCode.USAGE, "--days: " + days + " is not between 1 and " + DAYS_MAX);
    }
    return Instant.now().plus(Duration.ofDays(days));
  }
}
