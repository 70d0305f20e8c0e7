package dev.funes.security;

/** A member of a role. */
public record RoleMember(Kind kind, String name) implements Comparable<RoleMember> {
  /** Each kind has names of its own. */
  public enum Kind {
    /** A principal, whatever its credential. */
    USER,
    /** Every principal whose token lists the group. */
    TOKEN_GROUP
  }

  public static RoleMember user(String name) {
    return new RoleMember(Kind.USER, name);
  }

  public static RoleMember tokenGroup(String name) {
    return new RoleMember(Kind.TOKEN_GROUP, name);
  }

  @Override
  public int compareTo(RoleMember other) {
    int order = kind.compareTo(other.kind);
    return order != 0 ? order : name.compareTo(other.name);
  }

  @Override
  public String toString() {
    return (kind == Kind.USER ? "user " : "token group ") + name;
  }
}
