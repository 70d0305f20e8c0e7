package dev.funes.stomp.frame;

/** The versions of STOMP, from the oldest. */
public enum StompVersion {
  V1_0("1.0", ""),
  V1_1("1.1", ":\n\\"),
  V1_2("1.2", ":\n\\\r");

  private final String text;
  private final String escaped;

  StompVersion(String text, String escaped) {
    this.text = text;
    this.escaped = escaped;
  }

  public String text() {
    return text;
  }

  /** False if no header can hold this text. */
  boolean canWrite(String header) {
    return header.indexOf(0) < 0
        && (this == V1_2 || header.indexOf('\r') < 0)
        && (this != V1_0 || header.indexOf('\n') < 0);
  }

  void appendEscaped(String header, StringBuilder out) {
    for (int i = 0; i < header.length(); i++) {
      int escape = escaped.indexOf(header.charAt(i));
      if (escape < 0) {
        out.append(header.charAt(i));
      } else {
        out.append('\\').append("cn\\r".charAt(escape));
      }
    }
  }
}
