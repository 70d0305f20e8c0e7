package dev.funes.security;

import java.util.Map;

/**
 * A principal that has a password.
 *
 * @param credentialVersion grows whenever a password is replaced or removed, and is never reused,
 *     even if the user is deleted and created again
 */
public record User(
    String name, Map<ScramMechanism, ScramCredential> credentials, long credentialVersion) {
  public User {
    credentials = Map.copyOf(credentials);
  }
}
