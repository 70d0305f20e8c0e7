package dev.funes.cli.common;

import dev.funes.cli.format.TypedBytes;
import dev.funes.client.ClientConfig;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Turns a {@link ConnectionTarget} into a client configuration by reading its files and secrets.
 */
public final class TargetConfig {
  private TargetConfig() {}

  /** Validates the addresses and certificates, and returns a builder that has them. */
  public static ClientConfig.Builder withoutSecrets(ConnectionTarget target) {
    ClientConfig.Builder config = ClientConfig.builder().servers(target.servers());
    Path ca = file(target, ConnectionSetting.TLS_CA);
    Path certificate = file(target, ConnectionSetting.TLS_CERT);
    Path key = file(target, ConnectionSetting.TLS_KEY);
    if (ca != null) {
      explained(target.origin(ConnectionSetting.TLS_CA), () -> config.tls(ca));
    } else if ("true".equals(target.get(ConnectionSetting.TLS))) {
      config.tls();
    }
    if (certificate != null) {
      explained(
          target.origin(ConnectionSetting.TLS_CERT) + (key == null ? "" : " and its key"),
          () -> config.certificate(certificate, Objects.requireNonNullElse(key, certificate)));
    }
    return config;
  }

  /** Can prompt for a password, or read it from standard input. Can refresh a login. */
  static ClientConfig of(ConnectionTarget target, Invocation invocation) {
    InputStream standardInput = invocation.standardInput();
    ClientConfig.Builder config = withoutSecrets(target);
    String user = target.get(ConnectionSetting.AUTH_USER);
    String token = target.get(ConnectionSetting.AUTH_TOKEN);
    Path tokenFile = file(target, ConnectionSetting.AUTH_TOKEN_FILE);
    try {
      if (user != null) {
        config.password(user, password(target, user, standardInput));
      } else if (token != null) {
        config.token(() -> token);
      } else if (tokenFile != null) {
        config.token(SecretReader.follow(tokenFile, standardInput));
      } else {
        Optional.ofNullable(invocation.login(target)).ifPresent(config::token);
      }
    } catch (NoSuchFileException e) {
      // The name is not repeated, because it can be a secret that was mistaken for a file name.
      ConnectionSetting setting =
          user != null ? ConnectionSetting.AUTH_PASSWORD_FILE : ConnectionSetting.AUTH_TOKEN_FILE;
      throw new CommandFailure(ExitCode.NOT_FOUND, target.origin(setting) + ": no such file");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return config.build();
  }

  private static String password(ConnectionTarget target, String user, InputStream standardInput)
      throws IOException {
    Path file = file(target, ConnectionSetting.AUTH_PASSWORD_FILE);
    String password =
        file != null
            ? SecretReader.read(file, standardInput)
            : target.get(ConnectionSetting.AUTH_PASSWORD);
    if (password == null) {
      password = SecretReader.prompt("Password of " + user + ": ");
    }
    if (password == null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "no password for user '%s'; set --auth-password-file or FUNES_AUTH_PASSWORD"
              .formatted(user));
    }
    return password;
  }

  private static @Nullable Path file(ConnectionTarget target, ConnectionSetting setting) {
    String name = target.get(setting);
    if (name != null && name.contains("-----BEGIN")) {
      throw new CommandFailure(
          ExitCode.USAGE, target.origin(setting) + " must be a file name, not the file's content");
    }
    return name == null ? null : TypedBytes.path(name);
  }

  private static void explained(String origin, Runnable read) {
    try {
      read.run();
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, origin + ": " + e.getMessage(), null, e);
    }
  }
}
