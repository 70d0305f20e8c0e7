package dev.funes.cli.login;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.ConnectionTarget;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.ProfileFile;
import dev.funes.security.device.DeviceFlowException;
import java.io.IOException;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;

/** Finds and ends the logins of profiles. */
public final class Logins {
  private Logins() {}

  public static boolean exists(ProfileFile profiles, String profile) {
    return new LoginFile(profiles, profile).exists();
  }

  /** Returns the profile whose login a command would use, or null. Other credentials come first. */
  public static @Nullable String usedBy(ProfileFile profiles, ConnectionTarget target) {
    String profile = target.profile();
    return profile != null && !target.hasCredentials() && exists(profiles, profile)
        ? profile
        : null;
  }

  /** Ends the login of a profile, if it has one, and only warns if that is incomplete. */
  public static void endOrWarn(ProfileFile profiles, String profile, PrintWriter err)
      throws IOException {
    LoginFile file = new LoginFile(profiles, profile);
    try {
      if (file.exists()) {
        end(file, err);
      }
    } catch (CommandFailure e) {
      err.println("warning: " + e.getMessage());
      err.flush();
    }
  }

  /** Deletes the tokens, even if the refresh token cannot be revoked. */
  static void end(LoginFile file, PrintWriter err) throws IOException {
    boolean isRevoked =
        file.locked(
            LoginFile.LOCK_WAIT,
            () -> {
              try {
                return revoke(file.read());
              } catch (DeviceFlowException e) {
                throw notRevoked(Provider.exitCode(e), e);
              } catch (IOException | CommandFailure e) {
                throw notRevoked(CommandFailures.explain(e).exitCode(), e);
              } finally {
                file.delete();
              }
            });
    if (!isRevoked) {
      err.println(
          "warning: the identity provider offers no revocation, so the tokens were only deleted");
      err.flush();
    }
  }

  static CommandFailure noProfile() {
    return new CommandFailure(
        ExitCode.NOT_FOUND, "no profile applies; name the login's profile with --profile");
  }

  private static boolean revoke(@Nullable SavedLogin login) throws DeviceFlowException {
    return login == null
        || login.tokens().refreshToken() == null
        || login.provider().flow().revoke(login.tokens().refreshToken());
  }

  private static CommandFailure notRevoked(int exitCode, Exception reason) {
    return new CommandFailure(
        exitCode, "the tokens were deleted, but not revoked: " + reason.getMessage());
  }
}
