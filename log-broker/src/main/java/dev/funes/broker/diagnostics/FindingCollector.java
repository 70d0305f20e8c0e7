package dev.funes.broker.diagnostics;

import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.Figure;
import dev.funes.proto.v1.Finding;
import dev.funes.proto.v1.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Collects findings, and turns them into an explanation. Not thread-safe. */
final class FindingCollector {
  private final List<Finding.Builder> findings = new ArrayList<>();

  /** A finding that can still get advice and figures. */
  static final class Draft {
    private final Finding.Builder finding;

    private Draft(Finding.Builder finding) {
      this.finding = finding;
    }

    Draft advice(String advice) {
      finding.setAdvice(advice);
      return this;
    }

    Draft append(String text) {
      finding.setText(finding.getText() + text);
      return this;
    }

    Draft with(Figure figure) {
      finding.addFigures(figure);
      return this;
    }
  }

  Draft ok(String code, String text) {
    return add(Severity.SEVERITY_OK, code, text);
  }

  /** Adds the finding that becomes the summary if there is no warning and no problem. */
  void okFirst(String code, String text) {
    ok(code, text);
    findings.addFirst(findings.removeLast());
  }

  Draft warning(String code, String text) {
    return add(Severity.SEVERITY_WARNING, code, text);
  }

  Draft problem(String code, String text) {
    return add(Severity.SEVERITY_PROBLEM, code, text);
  }

  Draft add(Severity severity, String code, String text) {
    Finding.Builder finding =
        Finding.newBuilder().setSeverity(severity).setCode(code).setText(text);
    findings.add(finding);
    return new Draft(finding);
  }

  void addAll(List<Finding> others) {
    others.forEach(each -> findings.add(each.toBuilder()));
  }

  boolean isEmpty() {
    return findings.isEmpty();
  }

  /** True if there is no warning and no problem. */
  boolean isOk() {
    return findings.stream().allMatch(each -> each.getSeverity() == Severity.SEVERITY_OK);
  }

  /** In the order in which they were added. */
  List<Finding> list() {
    return findings.stream().map(Finding.Builder::build).toList();
  }

  /**
   * The summary is the first sentence of the earliest of the most severe findings, so rules add
   * causes before symptoms. There must be at least one finding.
   */
  ExplainResponse explanation(List<Figure> figures) {
    List<Finding> sorted =
        list().stream().sorted(Comparator.comparing(Finding::getSeverity).reversed()).toList();
    Finding first = sorted.getFirst();
    return ExplainResponse.newBuilder()
        .setSeverity(first.getSeverity())
        .setSummary(FindingPhrases.firstSentence(first.getText()))
        .addAllFindings(sorted)
        .addAllFigures(figures)
        .build();
  }
}
