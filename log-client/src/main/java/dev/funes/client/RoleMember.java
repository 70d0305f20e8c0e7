package dev.funes.client;

/** A member of a {@link Role}. A user and a token group with the same name are unrelated. */
public record RoleMember(Kind kind, String name) {
  /** What the name stands for. */
  public enum Kind {
    /** A principal, whatever its credential. It need not be a stored user. */
    USER,
    /** Every principal whose token lists the group. */
    TOKEN_GROUP,
    /** A kind from a newer node. It is not valid in a request. */
    UNKNOWN
  }

  /** Returns a user, the CN of a certificate, or the name in a token. */
  public static RoleMember user(String name) {
    return new RoleMember(Kind.USER, name);
  }

  /** Returns a group of a token. The name includes the issuer's prefix. */
  public static RoleMember tokenGroup(String name) {
    return new RoleMember(Kind.TOKEN_GROUP, name);
  }
}
