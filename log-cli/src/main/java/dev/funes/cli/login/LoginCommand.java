package dev.funes.cli.login;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Invocation;
import dev.funes.cli.common.ProfileFile;
import dev.funes.cli.common.Profiles;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.security.device.DeviceFlow;
import dev.funes.security.device.DeviceFlowException;
import dev.funes.security.device.IssuedTokens;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code funes login}. */
@Command(
    name = "login",
    description = {
      "Log in at your identity provider, with a browser on any device.",
      "The tokens are saved with a profile, and later commands refresh them. The profile is the"
          + " named one, or the default one if it has these servers and no other credentials, or"
          + " else one with the name of the host."
    },
    footer = {
      "%nExamples:",
      "  funes login --server node-1:7070 --tls-ca ca.pem",
      "  funes login --profile prod",
      "  funes login -s node-1 --issuer https://id.example.com --client-id funes-cli"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class LoginCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private ProviderOptions options;

  @Override
  public Integer call() throws IOException, InterruptedException {
    ProfileFile profiles = ProfileFile.of(Invocation.of(spec).environment());
    LoginProfile profile = LoginProfile.choose(connection, profiles.read());
    LoginFile file = new LoginFile(profiles, profile.name());
    ClientConfig cluster = connection.configWithoutCredentials(profile.contacted()).build();
    Provider provider = options.choose(knownProviders(cluster, file));

    IssuedTokens tokens = logIn(provider);
    requireAccepted(cluster, tokens);
    Profiles saved =
        file.locked(
            LoginFile.LOCK_WAIT,
            () -> {
              Profiles changed = profiles.update(profile::addTo);
              file.write(new SavedLogin(profile.recipient(), provider, tokens));
              return changed;
            });

    if (tokens.refreshToken() == null) {
      say(
          "warning: the provider issued no refresh token, so the login ends when its token expires");
    }
    spec.commandLine()
        .getOut()
        .println(
            profile.name().equals(saved.defaultName())
                ? "logged in with profile %s, which is the default".formatted(profile.name())
                : "logged in with profile %1$s; select it with --profile %1$s or 'funes profile use %1$s'"
                    .formatted(profile.name()));
    return ExitCode.OK;
  }

  /** Asks the cluster even if options name the provider, so that a wrong address fails early. */
  private List<Provider> knownProviders(ClientConfig cluster, LoginFile file) throws IOException {
    List<Provider> known = new ArrayList<>();
    try (Admin admin = Admin.open(cluster, connection.waiting())) {
      admin
          .security()
          .loginProvider()
          .map(named -> new Provider(named.issuer(), named.clientId(), named.scopes(), named.ca()))
          .ifPresent(known::add);
    }
    try {
      Optional.ofNullable(file.read()).map(SavedLogin::provider).ifPresent(known::add);
    } catch (CommandFailure _) {
      // The new login replaces an unusable file.
    }
    return known;
  }

  private IssuedTokens logIn(Provider provider) throws InterruptedException {
    try {
      return provider
          .flow()
          .logIn(
              provider.scopes(),
              new DeviceFlow.User() {
                @Override
                public void show(String url, String code) {
                  say(
                      "logging in at %s as client %s"
                          .formatted(provider.issuer(), provider.clientId()));
                  say("open %s and confirm the code %s".formatted(url, code));
                }

                @Override
                public void slowedDown() {
                  say(
                      "the provider asked for fewer requests, so the login may take longer to show");
                }
              });
    } catch (DeviceFlowException e) {
      throw new CommandFailure(Provider.exitCode(e), String.valueOf(e.getMessage()), null, e);
    }
  }

  private void requireAccepted(ClientConfig cluster, IssuedTokens tokens) {
    ClientConfig config = cluster.toBuilder().token(tokens::accessToken).build();
    try (Admin admin = Admin.open(config, connection.waiting())) {
      var _ = admin.clusterTime(); // Needs an identity, but no permission.
    } catch (FunesException e) {
      if (e.code() != ErrorCode.UNAUTHENTICATED) {
        throw e;
      }
      throw new CommandFailure(
          ExitCode.DENIED,
          "the cluster rejects the provider's token: "
              + Terminal.printable(String.valueOf(e.getMessage())));
    }
  }

  private void say(String line) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(line);
    err.flush();
  }
}
