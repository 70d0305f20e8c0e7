package dev.funes.client;

import java.util.List;

/** One cause in an {@link Explanation}, or the result of one check of a node. Immutable. */
public final class Finding {
  private final dev.funes.proto.v1.Finding finding;

  Finding(dev.funes.proto.v1.Finding finding) {
    this.finding = finding;
  }

  /** Returns how serious the finding is. */
  public Severity severity() {
    return Severity.of(finding.getSeverity());
  }

  /** Returns a stable name, such as {@code no-members}. Later versions may add others. */
  public String code() {
    return finding.getCode();
  }

  /** Returns what was found, in sentences for people. The wording may change. */
  public String text() {
    return finding.getText();
  }

  /** Returns what to do, or an empty string if nothing is needed. */
  public String advice() {
    return finding.getAdvice();
  }

  /** Returns the values behind the finding. */
  public List<Figure> figures() {
    return finding.getFiguresList().stream().map(Figure::new).toList();
  }

  @Override
  public String toString() {
    return severity() + " " + code() + ": " + text();
  }
}
