package dev.funes.broker.access;

import dev.funes.broker.BrokerError;
import dev.funes.broker.Errors;
import dev.funes.security.Operation;
import dev.funes.security.Principal;
import dev.funes.security.Resource;
import java.util.List;
import java.util.stream.Stream;

/**
 * A permission that a request needs.
 *
 * @param shownAs replaces the resource in the error, which must not name a topic that the client
 *     has not named itself; empty to name the resource
 */
record Need(Operation operation, Resource resource, String shownAs) {
  static Need onCluster(Operation operation) {
    return new Need(operation, Resource.CLUSTER, "");
  }

  static Need onGroup(Operation operation, String group) {
    return new Need(operation, Resource.group(group), "");
  }

  static Need onTransactionalId(Operation operation, String id) {
    return new Need(operation, Resource.transactionalId(id), "");
  }

  static Need onSubject(Operation operation, String subject) {
    return new Need(operation, Resource.subject(subject), "");
  }

  static Need onTopic(Operation operation, String topic) {
    return new Need(operation, Resource.topic(topic), "");
  }

  static List<Need> onTopics(Operation operation, Stream<String> topics) {
    return topics.distinct().map(topic -> onTopic(operation, topic)).toList();
  }

  /** This need, followed by the others. */
  List<Need> and(List<Need> others) {
    return Stream.concat(Stream.of(this), others.stream()).toList();
  }

  Need shownAs(String text) {
    return new Need(operation, resource, text);
  }

  BrokerError denial(Principal principal) {
    return shownAs.isEmpty()
        ? Errors.denied(principal, operation, resource)
        : Errors.denied(principal, operation, resource.type(), shownAs);
  }
}
