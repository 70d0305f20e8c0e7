package dev.funes.security;

/**
 * An access rule. A request needs a rule that allows it and no rule that denies it.
 *
 * @param principal a name, or {@link PrincipalName#ANY}
 * @param host the client's IP address as {@code InetAddress.getHostAddress} prints it, or {@link
 *     #ANY}
 * @param resourceName a name or a prefix. The literal {@link #ANY} matches every name, and is the
 *     only one for the cluster.
 */
public record Acl(
    String principal,
    String host,
    ResourceType resourceType,
    String resourceName,
    Pattern pattern,
    Operation operation,
    Effect effect) {
  public static final String ANY = "*";

  /** How the resource name matches. */
  public enum Pattern {
    LITERAL,
    PREFIX
  }

  /** What a matching rule decides. */
  public enum Effect {
    ALLOW,
    DENY
  }
}
