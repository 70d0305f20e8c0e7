package dev.funes.broker.audit;

/**
 * A security event. It has no timestamp, so that repeats are equal. Fields that do not apply are
 * empty. Text is truncated here, which bounds the memory of the queue as well as the length of a
 * line.
 *
 * @param client the client's IP address
 * @param action the mechanism of an authentication, the denied operation, or the admin call
 * @param role the role whose rule decided
 */
record AuditEvent(
    Kind kind,
    String principal,
    String client,
    String listener,
    String action,
    String resource,
    String result,
    String detail,
    String role) {
  static final int TEXT_LENGTH_MAX = 300;
  static final int DETAIL_LENGTH_MAX = 1_000;

  /** Each kind has its own limits, so a flood of one kind does not displace the others. */
  enum Kind {
    AUTHENTICATED("authenticated"),
    REJECTED("authentication-failed"),
    DENIED("denied"),
    ADMIN("admin");

    final String label;

    Kind(String label) {
      this.label = label;
    }
  }

  AuditEvent {
    principal = truncate(principal, TEXT_LENGTH_MAX);
    action = truncate(action, TEXT_LENGTH_MAX);
    resource = truncate(resource, TEXT_LENGTH_MAX);
    detail = truncate(detail, kind == Kind.ADMIN ? DETAIL_LENGTH_MAX : TEXT_LENGTH_MAX);
  }

  /** Who caused the event. The name in a failed authentication is unproven, so it is not used. */
  String source() {
    return kind == Kind.REJECTED ? client : principal;
  }

  private static String truncate(String text, int lengthMax) {
    if (text.length() <= lengthMax) {
      return text;
    }
    boolean splitsPair = Character.isHighSurrogate(text.charAt(lengthMax - 1));
    return text.substring(0, splitsPair ? lengthMax - 1 : lengthMax) + "...";
  }
}
