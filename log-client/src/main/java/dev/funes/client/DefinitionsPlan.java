package dev.funes.client;

import dev.funes.proto.v1.ApplyDefinitionsRequest;
import dev.funes.proto.v1.ApplyDefinitionsResponse;
import java.util.List;

/** The difference between a definitions file and the cluster. Immutable. */
public final class DefinitionsPlan {
  /**
   * One change.
   *
   * @param action create, alter or delete
   * @param kind such as topic, queue or access-rule
   * @param details text for people, such as {@code retention: 7d -> 30d}
   */
  public record Change(String action, String kind, String name, List<String> details) {}

  private final ApplyDefinitionsRequest request;
  private final ApplyDefinitionsResponse response;

  DefinitionsPlan(ApplyDefinitionsRequest request, ApplyDefinitionsResponse response) {
    this.request = request;
    this.response = response;
  }

  /** Returns the changes; none if the cluster matches the file. */
  public List<Change> changes() {
    return response.getChangesList().stream()
        .map(each ->
            new Change(
                each.getAction(),
                each.getKind(),
                each.getName(),
                List.copyOf(each.getDetailsList())))
        .toList();
  }

  /** Returns what is not carried over or not pruned, and why. */
  public List<String> notes() {
    return List.copyOf(response.getNotesList());
  }

  /** Returns what the changes would delete, as of the time of planning. */
  public Impact impact() {
    return new Impact(response.getImpact());
  }

  ApplyDefinitionsRequest request() {
    return request;
  }
}
