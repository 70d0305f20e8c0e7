package dev.funes.cli.login;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.security.tls.Pem;
import dev.funes.security.tls.TlsFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code funes login} that override what the cluster says about its provider. */
final class ProviderOptions {
  private static final List<String> SCOPES_DEFAULT = List.of("openid", "offline_access");

  @Option(
      names = "--issuer",
      paramLabel = "URL",
      description = "The identity provider. Default: the one that the cluster names.")
  private @Nullable String issuer;

  @Option(
      names = "--client-id",
      paramLabel = "ID",
      description = "A public client of the provider that may use the device flow.")
  private @Nullable String clientId;

  @Option(
      names = "--scope",
      paramLabel = "SCOPE",
      split = ",",
      description = "The scopes to request. Default: the cluster's, or openid,offline_access.")
  private @Nullable List<String> scopes;

  @Option(
      names = "--issuer-ca",
      paramLabel = "FILE",
      description =
          "Trust this CA for the provider. Default: the cluster's choice, or the system's roots.")
  private @Nullable Path ca;

  /** Completes the options from the first of the known providers that has the same issuer. */
  Provider choose(List<Provider> known) {
    Provider base =
        known.stream()
            .filter(provider -> issuer == null || provider.issuer().equals(issuer))
            .findFirst()
            .orElseGet(this::unknown);
    return new Provider(
        base.issuer(),
        Objects.requireNonNullElse(clientId, base.clientId()),
        Objects.requireNonNullElse(scopes, base.scopes()),
        ca == null ? base.ca() : certificates(ca));
  }

  private Provider unknown() {
    if (issuer == null) {
      throw new CommandFailure(
          ExitCode.USAGE, "the cluster names no identity provider; set --issuer and --client-id");
    }
    if (clientId == null) {
      throw new CommandFailure(ExitCode.USAGE, "--issuer needs --client-id");
    }
    return new Provider(issuer, clientId, SCOPES_DEFAULT, "");
  }

  private static String certificates(Path file) {
    try {
      return Pem.certificates(file).stream().map(Pem::encode).collect(Collectors.joining());
    } catch (TlsFileException e) {
      throw new CommandFailure(ExitCode.USAGE, "--issuer-ca: " + e.getMessage(), null, e);
    }
  }
}
