package dev.funes.http.admin;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.funes.broker.Broker;
import dev.funes.http.web.Request;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
import dev.funes.http.web.Subjects;
import dev.funes.proto.v1.GetSubjectVersionRequest;
import dev.funes.proto.v1.GetSubjectVersionResponse;
import dev.funes.proto.v1.Subject;
import dev.funes.proto.v1.SubjectVersion;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The routes that show subjects, with what Confluent's API lacks, such as their topics. */
record SubjectRoutes(Broker broker) {
  private static final String SUBJECTS = "/api/v1/subjects";

  private static final Map<String, Listing.Key<Summary>> KEYS =
      Map.of(
          "name", Listing.key(Summary::name),
          "type", Listing.key(Summary::type),
          "versionCount", Listing.key(Summary::versionCount));

  record Page(int total, List<Summary> subjects) {}

  record Summary(
      String name,
      String type,
      String compatibility,
      int versionCount,
      Version latest,
      List<String> topics) {
    static Summary of(Subject subject) {
      return new Summary(
          subject.getName(),
          Values.name(subject.getType()),
          subject
              .getCompatibility()
              .name()
              .replace("COMPATIBILITY_", "")
              .replace('_', '-')
              .toLowerCase(Locale.ROOT),
          subject.getVersionCount(),
          Version.of(subject.getVersionsList().getLast()),
          subject.getTopicsList());
    }
  }

  record Version(int version, int id) {
    static Version of(SubjectVersion version) {
      return new Version(version.getVersion(), version.getId());
    }
  }

  record Details(@JsonUnwrapped Summary subject, List<Version> versions) {}

  record Schema(int version, int id, String type, String schema, List<Reference> references) {}

  record Reference(String name, String subject, int version) {}

  List<Route> routes() {
    return List.of(
        Route.get(SUBJECTS, this::list),
        Route.get(SUBJECTS + "/{subject}", this::get),
        Route.get(SUBJECTS + "/{subject}/versions/{version}", this::version));
  }

  private Response list(Request request) {
    request.allowQuery("search", "sort", "order", "offset", "limit");
    Listing listing = Listing.of(request, KEYS.keySet(), "name");
    List<Summary> found =
        subjects(request).list("").stream()
            .filter(each -> listing.matches(each.getName()))
            .map(Summary::of)
            .toList();
    return Response.json(new Page(found.size(), listing.sortedPage(found, KEYS)));
  }

  private Response get(Request request) {
    request.allowQuery();
    Subject subject = subjects(request).describe(request.path("subject"));
    return Response.json(
        new Details(
            Summary.of(subject), subject.getVersionsList().stream().map(Version::of).toList()));
  }

  private Response version(Request request) {
    request.allowQuery();
    String text = request.path("version");
    var get = GetSubjectVersionRequest.newBuilder().setSubject(request.path("subject"));
    if (!text.equals("latest")) {
      get.setVersion((int) Request.number("version", text, 1, Integer.MAX_VALUE));
    }
    GetSubjectVersionResponse found =
        request.call(() -> broker.schemas().version(request.context(), get.build()));
    return Response.json(
        new Schema(
            found.getVersion().getVersion(),
            found.getVersion().getId(),
            Values.name(found.getSchema().getType()),
            found.getSchema().getText(),
            found.getSchema().getReferencesList().stream()
                .map(each -> new Reference(each.getName(), each.getSubject(), each.getVersion()))
                .toList()));
  }

  private Subjects subjects(Request request) {
    return new Subjects(broker.schemas(), request, false);
  }
}
