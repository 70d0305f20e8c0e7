package dev.funes.client;

import java.util.AbstractList;
import java.util.List;

/**
 * The bootstrap addresses, together with the security settings and the isolation. These are kept
 * here because another component of {@link ClientConfig} would break the record patterns of
 * existing programs. Immutable.
 */
final class BootstrapServers extends AbstractList<ServerAddress> {
  private final List<ServerAddress> addresses;
  private final ClientSecurity security;
  private final Isolation isolation;

  BootstrapServers(List<ServerAddress> addresses, ClientSecurity security, Isolation isolation) {
    this.isolation = isolation;
    this.addresses = List.copyOf(addresses);
    this.security = security;
  }

  /** Returns the settings of {@link ClientConfig#servers()}; plaintext for any other list. */
  static ClientSecurity securityOf(List<ServerAddress> list) {
    return list instanceof BootstrapServers servers ? servers.security : ClientSecurity.PLAINTEXT;
  }

  /** Returns the isolation of {@link ClientConfig#servers()}; the default for any other list. */
  static Isolation isolationOf(List<ServerAddress> list) {
    return list instanceof BootstrapServers servers ? servers.isolation : Isolation.READ_COMMITTED;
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
