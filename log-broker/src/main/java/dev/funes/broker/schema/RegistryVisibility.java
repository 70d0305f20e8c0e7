package dev.funes.broker.schema;

import dev.funes.broker.Authorizer;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;

/** The subjects and topics that one request may see. */
record RegistryVisibility(Authorizer authorizer, RequestContext context, ClusterView view) {

  boolean sees(String subject) {
    return authorizer.allows(context, Operation.DESCRIBE, Resource.subject(subject));
  }

  boolean sees(Topic topic) {
    return authorizer.allows(context, Operation.DESCRIBE, Resource.topic(topic.name()));
  }

  /** False also if no schema has the id. */
  boolean sees(RegistrySnapshot registry, int id) {
    return registry.subjectsOf(id).stream().anyMatch(this::sees);
  }

  /** The names of the visible topics that have the subject, sorted. */
  List<String> topicsOf(String subject) {
    return view.topicsOfSubject(subject).stream().filter(this::sees).map(Topic::name).toList();
  }
}
