package dev.funes.cli.login;

import dev.funes.cli.common.ConnectionSetting;
import dev.funes.cli.common.ConnectionTarget;
import dev.funes.client.ServerAddress;
import dev.funes.security.device.IssuedTokens;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** The tokens of a profile, where they come from, and where they may go. */
record SavedLogin(Recipient recipient, Provider provider, IssuedTokens tokens) {
  /**
   * The cluster that may see the tokens. A profile can be edited, so its name does not say that.
   *
   * @param ca the absolute path of the cluster's CA; empty for the system's roots
   */
  record Recipient(String servers, String ca) {
    static Recipient of(ConnectionTarget target) {
      String ca = target.get(ConnectionSetting.TLS_CA);
      return new Recipient(
          Objects.requireNonNull(target.get(ConnectionSetting.SERVER)),
          ca == null ? "" : Path.of(ca).toAbsolutePath().normalize().toString());
    }

    boolean includes(Recipient other) {
      return ca.equals(other.ca) && addresses().containsAll(other.addresses());
    }

    List<ServerAddress> addresses() {
      return ServerAddress.parseAll(servers.toLowerCase(Locale.ROOT));
    }
  }

  SavedLogin with(IssuedTokens newer) {
    return new SavedLogin(recipient, provider, newer);
  }
}
