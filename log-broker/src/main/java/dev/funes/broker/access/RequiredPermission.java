package dev.funes.broker.access;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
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
record RequiredPermission(Operation operation, Resource resource, String shownAs) {
  static RequiredPermission onCluster(Operation operation) {
    return new RequiredPermission(operation, Resource.CLUSTER, "");
  }

  static RequiredPermission onGroup(Operation operation, String group) {
    return new RequiredPermission(operation, Resource.group(group), "");
  }

  static RequiredPermission onTransactionalId(Operation operation, String id) {
    return new RequiredPermission(operation, Resource.transactionalId(id), "");
  }

  static RequiredPermission onSubject(Operation operation, String subject) {
    return new RequiredPermission(operation, Resource.subject(subject), "");
  }

  static RequiredPermission onTopic(Operation operation, String topic) {
    return new RequiredPermission(operation, Resource.topic(topic), "");
  }

  static List<RequiredPermission> onTopics(Operation operation, Stream<String> topics) {
    return topics.distinct().map(topic -> onTopic(operation, topic)).toList();
  }

  /** This permission, followed by the others. */
  List<RequiredPermission> and(List<RequiredPermission> others) {
    return Stream.concat(Stream.of(this), others.stream()).toList();
  }

  RequiredPermission shownAs(String text) {
    return new RequiredPermission(operation, resource, text);
  }

  BrokerError denial(Principal principal) {
    return shownAs.isEmpty()
        ? BrokerErrors.denied(principal, operation, resource)
        : BrokerErrors.denied(principal, operation, resource.type(), shownAs);
  }
}
