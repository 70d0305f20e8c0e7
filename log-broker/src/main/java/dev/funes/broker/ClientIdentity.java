package dev.funes.broker;

import dev.funes.security.Principal;
import org.jspecify.annotations.Nullable;

/** Who is on a connection, for the list of connections. Its listener fills it in. Thread-safe. */
public final class ClientIdentity {
  private static final int LENGTH_MAX = 200;

  private volatile String user = "";
  private volatile String name = "";
  private volatile String software = "";

  /** Empty until the connection is admitted. */
  public String user() {
    return user;
  }

  public String name() {
    return name;
  }

  public String software() {
    return software;
  }

  public void admittedAs(Principal principal) {
    user = principal.name();
  }

  /** Records the client id or connection name. */
  public void named(String claimed) {
    name = PrintableText.of(claimed, LENGTH_MAX);
  }

  /** Records the client library or user agent. The first one stays. */
  public void runs(@Nullable String claimed) {
    if (claimed != null && software.isEmpty()) {
      software = PrintableText.of(claimed.strip(), LENGTH_MAX);
    }
  }
}
