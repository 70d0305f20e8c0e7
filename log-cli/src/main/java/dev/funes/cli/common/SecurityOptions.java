package dev.funes.cli.common;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Declares the options for profiles, TLS and credentials. {@link ConnectionOptions} reads them. */
@SuppressWarnings("UnusedVariable") // read by option name, at every level of the command
final class SecurityOptions {
  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description = "Connect with this profile; see 'funes help profile'.")
  private @Nullable String profile;

  @Option(names = "--tls", description = "Use TLS and trust the system's root certificates.")
  private @Nullable Boolean tls;

  @Option(names = "--tls-ca", paramLabel = "FILE", description = "Use TLS and trust this CA.")
  private @Nullable String ca;

  @Option(names = "--tls-cert", paramLabel = "FILE", description = "Client certificate (PEM).")
  private @Nullable String certificate;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "Its private key. Default: the --tls-cert file.")
  private @Nullable String key;

  @Option(names = "--auth-user", paramLabel = "NAME", description = "Authenticate as this user.")
  private @Nullable String user;

  @Option(
      names = "--auth-password-file",
      paramLabel = "FILE",
      description = "The password of --auth-user; - is standard input.")
  private @Nullable String passwordFile;

  @Option(
      names = "--auth-token-file",
      paramLabel = "FILE",
      description = "Authenticate with the token in this file.")
  private @Nullable String tokenFile;
}
