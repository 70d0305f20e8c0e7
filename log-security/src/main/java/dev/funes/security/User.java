package dev.funes.security;

import java.util.Map;

/**
 * A principal that has a password, or tags and permissions as in RabbitMQ.
 *
 * @param credentialVersion grows whenever a password is replaced or removed, and is never reused,
 *     even if the user is deleted and created again
 */
public record User(
    String name,
    Map<ScramMechanism, ScramCredential> credentials,
    long credentialVersion,
    RabbitAccount account) {
  public User {
    credentials = Map.copyOf(credentials);
  }

  public User(
      String name, Map<ScramMechanism, ScramCredential> credentials, long credentialVersion) {
    this(name, credentials, credentialVersion, RabbitAccount.NONE);
  }

  public User withAccount(RabbitAccount changed) {
    return new User(name, credentials, credentialVersion, changed);
  }
}
