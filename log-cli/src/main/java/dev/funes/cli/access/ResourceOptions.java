package dev.funes.cli.access;

import dev.funes.cli.common.ClientNames;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Pattern;
import dev.funes.client.AccessRule.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that name the resources of access rules. */
@SuppressWarnings("NullAway.Init") // picocli sets the specification
final class ResourceOptions {
  /** A resource, or all resources with a prefix. */
  record Resource(ResourceType type, String name, Pattern pattern) {}

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = {"-t", "--topic"},
      paramLabel = "TOPIC",
      description = "A topic, or '*' for all. Repeatable.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--topic-prefix",
      paramLabel = "PREFIX",
      description = "The topics whose names start with this. Repeatable.")
  private List<String> topicPrefixes = new ArrayList<>();

  @Option(
      names = {"-g", "--group"},
      paramLabel = "GROUP",
      description = "A consumer group or queue, or '*' for all. Repeatable.")
  private List<String> groups = new ArrayList<>();

  @Option(
      names = "--group-prefix",
      paramLabel = "PREFIX",
      description = "The groups whose names start with this. Repeatable.")
  private List<String> groupPrefixes = new ArrayList<>();

  @Option(
      names = "--queue",
      paramLabel = "QUEUE",
      description =
          "A queue and the topic of the same name: short for --group QUEUE --topic QUEUE. For a queue on another topic, use those two. Repeatable.")
  private List<String> queues = new ArrayList<>();

  @Option(
      names = "--transactional-id",
      paramLabel = "ID",
      description = "A transactional id, or '*' for all. Repeatable.")
  private List<String> transactionalIds = new ArrayList<>();

  @Option(
      names = "--transactional-id-prefix",
      paramLabel = "PREFIX",
      description = "The transactional ids that start with this. Repeatable.")
  private List<String> transactionalIdPrefixes = new ArrayList<>();

  @Option(
      names = "--subject",
      paramLabel = "SUBJECT",
      description = "A subject of the schema registry, or '*' for all. Repeatable.")
  private List<String> subjects = new ArrayList<>();

  @Option(
      names = "--subject-prefix",
      paramLabel = "PREFIX",
      description = "The subjects whose names start with this. Repeatable.")
  private List<String> subjectPrefixes = new ArrayList<>();

  @Option(
      names = "--mqtt-topic",
      paramLabel = "FILTER",
      description =
          "The MQTT topics that match a filter, also over STOMP and AMQP. The levels %%u and %%c stand for the user and the client id. Repeatable.")
  private List<String> mqttTopics = new ArrayList<>();

  @Option(names = "--cluster", description = "The cluster: its nodes, users, rules and quotas.")
  private boolean cluster;

  /** Returns whether {@code --queue} implies this group, which a producer does not need. */
  boolean isQueueGroup(Resource resource) {
    return resource.type() == ResourceType.GROUP
        && resource.pattern() == Pattern.LITERAL
        && queues.contains(resource.name());
  }

  /** Such a rule would seem to cover one virtual host, but cover all or none. */
  private void rejectPatternsInVirtualHost() {
    ClientNames names = ClientNames.of(spec.commandLine().getCommandSpec());
    if (names.hasVirtualHost()
        && (!topicPrefixes.isEmpty()
            || !groupPrefixes.isEmpty()
            || !groups.isEmpty()
            || Stream.concat(topics.stream(), queues.stream())
                .map(names::typed)
                .anyMatch(name -> name.endsWith(AccessRule.ANY)))) {
      throw new IllegalArgumentException(
          "--vhost cannot be combined with '*', a prefix or --group; the prefixes VHOST. and exchange.VHOST. cover a virtual host");
    }
  }

  List<Resource> resources() {
    rejectPatternsInVirtualHost();
    List<Resource> all = new ArrayList<>();
    topics.forEach(name -> all.add(new Resource(ResourceType.TOPIC, name, Pattern.LITERAL)));
    topicPrefixes.forEach(name -> all.add(new Resource(ResourceType.TOPIC, name, Pattern.PREFIX)));
    groups.forEach(name -> all.add(new Resource(ResourceType.GROUP, name, Pattern.LITERAL)));
    groupPrefixes.forEach(name -> all.add(new Resource(ResourceType.GROUP, name, Pattern.PREFIX)));
    for (String name : queues) {
      all.add(new Resource(ResourceType.TOPIC, name, Pattern.LITERAL));
      all.add(new Resource(ResourceType.GROUP, name, Pattern.LITERAL));
    }
    transactionalIds.forEach(
        name -> all.add(new Resource(ResourceType.TRANSACTIONAL_ID, name, Pattern.LITERAL)));
    transactionalIdPrefixes.forEach(
        name -> all.add(new Resource(ResourceType.TRANSACTIONAL_ID, name, Pattern.PREFIX)));
    subjects.forEach(name -> all.add(new Resource(ResourceType.SUBJECT, name, Pattern.LITERAL)));
    subjectPrefixes.forEach(
        name -> all.add(new Resource(ResourceType.SUBJECT, name, Pattern.PREFIX)));
    mqttTopics.forEach(
        name -> all.add(new Resource(ResourceType.MQTT_TOPIC, name, Pattern.LITERAL)));
    if (cluster) {
      all.add(new Resource(ResourceType.CLUSTER, AccessRule.ANY, Pattern.LITERAL));
    }
    return all;
  }
}
