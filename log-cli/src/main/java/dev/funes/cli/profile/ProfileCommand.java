package dev.funes.cli.profile;

import dev.funes.cli.common.CommandGroup;
import dev.funes.cli.common.Invocation;
import dev.funes.cli.common.ProfileFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** {@code funes profile}. */
@Command(
    name = "profile",
    description = {
      "Manage profiles: named sets of servers, TLS settings and credentials.",
      "%nA command takes each setting from its options, then from the environment (FUNES_TLS_CA for"
          + " --tls-ca, and so on), then from the profile in FUNES_PROFILE or the default profile."
          + " --profile takes the place of the environment. A profile is used only with its own"
          + " servers.",
      "%nProfiles are stored in ~/.config/funes/profiles.json, or in FUNES_PROFILES_FILE."
    },
    subcommands = {
      SetCommand.class,
      ProfileListCommand.class,
      ProfileShowCommand.class,
      UseCommand.class,
      RemoveCommand.class
    },
    footer = {
      "%nExamples:",
      "  funes profile set prod -s node-1:7070 --tls-ca ca.pem --auth-user alice",
      "  funes --profile prod topic list",
      "  funes profile use prod",
      "  funes profile show"
    })
public final class ProfileCommand extends CommandGroup {
  static ProfileFile file(CommandSpec command) {
    return ProfileFile.of(Invocation.of(command).environment());
  }
}
