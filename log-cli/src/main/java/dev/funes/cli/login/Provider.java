package dev.funes.cli.login;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.security.device.DeviceFlow;
import dev.funes.security.device.DeviceFlowException;
import dev.funes.security.token.JwksUrl;
import java.time.InstantSource;
import java.util.List;

/**
 * An identity provider, and how the command is registered there.
 *
 * @param ca the authorities of its certificate, in PEM; empty for those of the JVM
 */
record Provider(String issuer, String clientId, List<String> scopes, String ca) {
  Provider {
    try {
      if (JwksUrl.parse(issuer).getRawQuery() != null || !issuer.matches("[!-~&&[^#]]+")) {
        throw new IllegalArgumentException("must be an ASCII URL without a query or fragment");
      }
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, "the issuer " + e.getMessage());
    }
    if (!clientId.matches("[!-~][ -~]{0,999}")) {
      throw new CommandFailure(ExitCode.USAGE, "the client id must be 1 to 1000 ASCII characters");
    }
    if (!scopes.stream().allMatch(scope -> scope.matches("[!-~]{1,1000}"))) {
      throw new CommandFailure(
          ExitCode.USAGE, "a scope must be 1 to 1000 ASCII characters without spaces");
    }
  }

  DeviceFlow flow() throws DeviceFlowException {
    return DeviceFlow.of(issuer, clientId, ca, InstantSource.system());
  }

  static int exitCode(DeviceFlowException failure) {
    return switch (failure.kind()) {
      case UNAVAILABLE -> ExitCode.UNREACHABLE;
      case ENDED -> ExitCode.DENIED;
      case INVALID -> ExitCode.FAILED;
    };
  }
}
