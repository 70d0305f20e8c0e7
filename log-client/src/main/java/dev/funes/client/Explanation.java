package dev.funes.client;

import dev.funes.proto.v1.ExplainResponse;
import java.util.List;

/** Why a consumer group, a topic or a node lags or is unavailable, if it does. Immutable. */
public final class Explanation {
  private final ExplainResponse response;

  Explanation(ExplainResponse response) {
    this.response = response;
  }

  /** Returns the highest severity among the findings. */
  public Severity severity() {
    return Severity.of(response.getSeverity());
  }

  /** Returns the main finding in one sentence. */
  public String summary() {
    return response.getSummary();
  }

  /** Returns at least one finding, the most severe first. */
  public List<Finding> findings() {
    return response.getFindingsList().stream().map(Finding::new).toList();
  }

  /** Returns the figures of the subject as a whole. */
  public List<Figure> figures() {
    return response.getFiguresList().stream().map(Figure::new).toList();
  }

  @Override
  public String toString() {
    return findings().toString();
  }
}
