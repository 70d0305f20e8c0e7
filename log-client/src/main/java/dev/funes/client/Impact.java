package dev.funes.client;

import dev.funes.proto.v1.AffectedResource;
import dev.funes.proto.v1.AssessChangesResponse;
import dev.funes.proto.v1.UnreadRecords;
import java.util.List;

/**
 * What changes would delete or break. Each list has at most 200 entries. Descriptions are for
 * people, and their wording may change. Immutable.
 */
public final class Impact {

  /**
   * A topic, queue, exchange or group.
   *
   * @param name empty if the principal may not describe it
   * @param virtualHost empty for the default one
   */
  public record Resource(String kind, String name, String virtualHost) {}

  /**
   * Records that a topic would lose, or that a queue would never deliver.
   *
   * @param cause such as deletion, retention or compaction
   * @param upperBound true if fewer may be lost
   * @param sideEffect false for a deletion, a trim and a purge
   * @param unread the 10 readers that would miss the most
   */
  public record Loss(
      Resource resource,
      String cause,
      long records,
      boolean upperBound,
      boolean sideEffect,
      List<Unread> unread,
      String description) {}

  /** The lost records that a group or queue has not consumed. */
  public record Unread(Resource reader, long records, String description) {}

  /** The connected consumers of an affected group or queue. */
  public record Consumers(Resource resource, int count, String description) {}

  /**
   * A reference to a deleted resource.
   *
   * @param relation dead-letters, alternate, subscription, binding or storage
   */
  public record Reference(Resource source, String relation, Resource target, String description) {}

  private final AssessChangesResponse response;

  Impact(AssessChangesResponse response) {
    this.response = response;
  }

  /** True if records may be lost that could not be counted, as when a partition has no leader. */
  public boolean isIncomplete() {
    return response.getIncomplete();
  }

  /** True if there is a loss, or the result is incomplete. */
  public boolean risksDataLoss() {
    return response.getLossesCount() > 0 || isIncomplete();
  }

  /** Returns the side effects first, and then the largest losses. */
  public List<Loss> losses() {
    return response.getLossesList().stream()
        .map(each ->
            new Loss(
                resource(each.getResource()),
                each.getCause(),
                each.getRecords(),
                each.getUpperBound(),
                each.getSideEffect(),
                each.getUnreadList().stream().map(Impact::unread).toList(),
                each.getDescription()))
        .toList();
  }

  /** Returns the affected groups and queues that are in use. */
  public List<Consumers> consumers() {
    return response.getConsumersList().stream()
        .map(each ->
            new Consumers(resource(each.getResource()), each.getCount(), each.getDescription()))
        .toList();
  }

  /** Returns what refers to the deleted resources. */
  public List<Reference> references() {
    return response.getReferencesList().stream()
        .map(each ->
            new Reference(
                resource(each.getSource()),
                each.getRelation(),
                resource(each.getTarget()),
                each.getDescription()))
        .toList();
  }

  /** Returns other effects, and what could not be checked. */
  public List<String> notes() {
    return List.copyOf(response.getNotesList());
  }

  private static Unread unread(UnreadRecords unread) {
    return new Unread(resource(unread.getReader()), unread.getRecords(), unread.getDescription());
  }

  private static Resource resource(AffectedResource resource) {
    return new Resource(resource.getKind(), resource.getName(), resource.getVirtualHost());
  }
}
