package dev.funes.client;

import java.util.List;

/**
 * A stored user, or a super-user.
 *
 * @param mechanisms the SCRAM mechanisms for which it has a credential, such as {@code
 *     SCRAM-SHA-256}, or a name such as {@code RABBITMQ-SHA256} for an imported hash; empty without
 *     a password
 * @param superUser true if the configuration of the responding node lists it in {@code super-users}
 */
public record UserDescription(String name, List<String> mechanisms, boolean superUser) {
  /** Copies the list. */
  public UserDescription {
    mechanisms = List.copyOf(mechanisms);
  }
}
