package dev.funes.client;

import java.util.AbstractList;
import java.util.List;

/**
 * The bootstrap addresses, together with the security settings for connecting to them. The settings
 * are kept here because another component of {@link ClientConfig} would break the record patterns
 * of existing programs. Immutable.
 */
final class Servers extends AbstractList<ServerAddress> {
  private final List<ServerAddress> addresses;
  private final ClientSecurity security;

  Servers(List<ServerAddress> addresses, ClientSecurity security) {
    this.addresses = List.copyOf(addresses);
    this.security = security;
  }

  /** Returns the settings of {@link ClientConfig#servers()}; plaintext for any other list. */
  static ClientSecurity securityOf(List<ServerAddress> list) {
    return list instanceof Servers servers ? servers.security : ClientSecurity.PLAINTEXT;
  }

  @Override
  public ServerAddress get(int index) {
    return addresses.get(index);
  }

  @Override
  public int size() {
    return addresses.size();
  }
}
