package dev.funes.http.web;

import dev.funes.broker.SchemaApi;
import dev.funes.proto.v1.DescribeSubjectRequest;
import dev.funes.proto.v1.ListSubjectsRequest;
import dev.funes.proto.v1.ListSubjectsResponse;
import dev.funes.proto.v1.Subject;
import java.util.ArrayList;
import java.util.List;

/** Reads the subjects that the principal of a request may describe. */
public record VisibleSubjects(SchemaApi schemas, WebRequest request, boolean includeDeleted) {

  /** Sorted by name. Each has only its latest version. */
  public List<Subject> list(String prefix) {
    var list = ListSubjectsRequest.newBuilder().setPrefix(prefix).setIncludeDeleted(includeDeleted);
    List<Subject> found = new ArrayList<>();
    while (true) {
      ListSubjectsResponse page = request.call(() -> schemas.list(request.context(), list.build()));
      found.addAll(page.getSubjectsList());
      if (!page.getMore()) {
        return found;
      }
      list.setAfter(found.getLast().getName());
    }
  }

  public Subject describe(String name) {
    DescribeSubjectRequest describe =
        DescribeSubjectRequest.newBuilder()
            .setSubject(name)
            .setIncludeDeleted(includeDeleted)
            .build();
    return request.call(() -> schemas.describe(request.context(), describe)).getSubject();
  }
}
