package dev.funes.http.admin;

import dev.funes.proto.v1.AffectedResource;
import dev.funes.proto.v1.AssessChangesResponse;
import dev.funes.proto.v1.RecordLoss;
import java.util.List;

/** The JSON of an assessment. */
record ImpactJson(
    boolean incomplete,
    List<Loss> losses,
    List<Consumers> consumers,
    List<Reference> references,
    List<String> notes) {
  record Resource(String kind, String name, String virtualHost) {}

  record Loss(
      Resource resource,
      String cause,
      long records,
      boolean upperBound,
      boolean sideEffect,
      List<Unread> unread,
      String description) {}

  record Unread(Resource reader, long records, String description) {}

  record Consumers(Resource resource, int count, String description) {}

  record Reference(Resource source, String relation, Resource target, String description) {}

  static ImpactJson of(AssessChangesResponse impact) {
    return new ImpactJson(
        impact.getIncomplete(),
        impact.getLossesList().stream().map(ImpactJson::loss).toList(),
        impact.getConsumersList().stream()
            .map(each ->
                new Consumers(resource(each.getResource()), each.getCount(), each.getDescription()))
            .toList(),
        impact.getReferencesList().stream()
            .map(each ->
                new Reference(
                    resource(each.getSource()),
                    each.getRelation(),
                    resource(each.getTarget()),
                    each.getDescription()))
            .toList(),
        impact.getNotesList());
  }

  private static Loss loss(RecordLoss loss) {
    return new Loss(
        resource(loss.getResource()),
        loss.getCause(),
        loss.getRecords(),
        loss.getUpperBound(),
        loss.getSideEffect(),
        loss.getUnreadList().stream()
            .map(each ->
                new Unread(resource(each.getReader()), each.getRecords(), each.getDescription()))
            .toList(),
        loss.getDescription());
  }

  private static Resource resource(AffectedResource resource) {
    return new Resource(resource.getKind(), resource.getName(), resource.getVirtualHost());
  }
}
