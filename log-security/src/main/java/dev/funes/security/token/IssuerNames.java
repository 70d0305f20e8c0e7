package dev.funes.security.token;

/**
 * Which users the tokens of an issuer can name.
 *
 * @param prefix precedes the names of its users and groups; may be empty
 * @param allowsLocalUsers false if no password, access key or certificate may share such a name
 */
public record IssuerNames(String prefix, boolean allowsLocalUsers, boolean allowsSuperUsers) {
  /** A token can name anyone. */
  public static final IssuerNames SHARED = new IssuerNames("", true, true);

  /** A token can name only users of its own. */
  public static IssuerNames under(String prefix) {
    return new IssuerNames(prefix, false, false);
  }
}
