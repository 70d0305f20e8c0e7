package dev.funes.cli.node;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionSetting;
import dev.funes.cli.common.ConnectionTarget;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.ProfileFile;
import dev.funes.cli.security.UserFiles;
import dev.funes.server.dev.DevSecurity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the client settings of {@code funes dev}, and says how another terminal selects them. */
final class DevProfile {
  private static final String NAME = "dev";
  private static final String DEFAULT_SERVER = "localhost:7070";

  private DevProfile() {}

  /**
   * Saves the administrator's profile next to the certificates. The user's own profiles are left
   * alone, because they would outlive a temporary cluster.
   *
   * @param kafkaServers empty if the cluster has no Kafka listener
   * @return lines that describe the files
   */
  static String write(DevSecurity security, List<String> servers, List<String> kafkaServers)
      throws IOException {
    UserFiles admin =
        new UserFiles(
            security.caFile(),
            security.certificateFile(DevSecurity.ADMIN),
            security.keyFile(DevSecurity.ADMIN));
    var _ =
        new ProfileFile(file(security))
            .update(
                all -> all.with(NAME, admin.profile(String.join(",", servers))).withDefault(NAME));
    String lines = "TLS is required. CA certificate: " + admin.ca() + "\n";
    if (kafkaServers.isEmpty()) {
      return lines;
    }
    admin.writeKafkaProperties(String.join(",", kafkaServers));
    return lines + "Kafka client settings for the user admin: " + admin.kafkaProperties() + "\n";
  }

  /** Returns the shell command that directs clients to a secure cluster. */
  static String export(DevSecurity security, Map<String, String> environment) {
    String unset =
        Stream.of(ConnectionSetting.SERVER.variable(), ConnectionTarget.PROFILE_VARIABLE)
            .filter(environment::containsKey)
            .map(variable -> "; unset " + variable)
            .collect(Collectors.joining());
    return "export " + ProfileFile.VARIABLE + "=" + Hints.quoted(file(security).toString()) + unset;
  }

  /** Returns the shell command that directs clients to a plaintext cluster; empty if needless. */
  static String export(String server, Map<String, String> environment) {
    if (hasProfile(environment)) {
      return "export FUNES_PROFILE= FUNES_SERVER=" + server;
    }
    return server.equals(DEFAULT_SERVER) ? "" : "export FUNES_SERVER=" + server;
  }

  private static boolean hasProfile(Map<String, String> environment) {
    try {
      return environment.containsKey(ConnectionTarget.PROFILE_VARIABLE)
          || ProfileFile.of(environment).read().defaultName() != null;
    } catch (CommandFailure | UncheckedIOException e) {
      return true; // Client commands would fail on the same file.
    }
  }

  private static Path file(DevSecurity security) {
    return security.caFile().resolveSibling("profiles.json");
  }
}
