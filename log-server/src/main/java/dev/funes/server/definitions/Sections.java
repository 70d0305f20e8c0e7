package dev.funes.server.definitions;

import dev.funes.broker.schema.RegistryDraft;
import dev.funes.server.config.ConfigSection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sections of a definitions file, in the order in which they depend on each other. Used for one
 * request.
 */
final class Sections {
  private final ClusterAccess cluster;
  private final Plan plan;
  private final SchemaSection schemas;
  private final TopicSection topics;
  private final ExchangeSection exchanges;
  private final QueueSection queues;
  private final BindingSection bindings;
  private final SubscriptionSection subscriptions;
  private final PolicySection policies;
  private final List<Section<?>> lists;
  private final AccessRuleSection rules;
  private final AccessSteps access;

  Sections(ClusterAccess cluster, Plan plan) {
    this.cluster = cluster;
    this.plan = plan;
    RegistryDraft registry =
        new RegistryDraft(cluster.broker(), cluster.context(), cluster.catalog());
    schemas = new SchemaSection(cluster, plan, registry);
    topics = new TopicSection(cluster, plan, registry);
    exchanges = new ExchangeSection(cluster, plan, topics);
    policies = new PolicySection(cluster, plan);
    queues = new QueueSection(cluster, plan, topics, policies);
    bindings = new BindingSection(cluster, plan, exchanges, queues);
    subscriptions = new SubscriptionSection(cluster, plan, exchanges, queues);
    access = new AccessSteps(cluster, plan);

    lists =
        List.of(
            topics,
            exchanges,
            queues,
            bindings,
            subscriptions,
            policies,
            new QuotaSection(cluster, plan),
            new RoleSection(cluster, plan, access));
    rules = new AccessRuleSection(cluster, plan);
  }

  Map<String, Object> export() {
    Map<String, Object> file = new LinkedHashMap<>();
    lists.forEach(section -> section.export(file));
    rules.export(file);
    schemas.export(file);
    return file;
  }

  /** Plans RabbitMQ's definitions. The virtual host is null if each entry names its own. */
  void planImport(ConfigSection file, @Nullable String onlyHost) {
    new RabbitDefinitions(cluster, plan, exchanges, queues, bindings, policies)
        .read(file, onlyHost);
    planLists();
    policies.addStep();
  }

  void plan(ConfigSection file, boolean prune) {
    // A misspelt section would otherwise be reported as the absence of its entries.
    Stream.concat(
            lists.stream().map(Section::key),
            Stream.of(
                Exclusions.KEY, AccessRuleSection.KEY, SchemaSection.KEY, SchemaSection.REGISTRY))
        .forEach(file::has);
    file.rejectUnknownKeys();
    ConfigSection exclude = file.section(Exclusions.KEY);
    List.of(topics, queues, exchanges)
        .forEach(section -> section.exclude(Exclusions.read(exclude, section.key())));
    Exclusions subjects = Exclusions.read(exclude, SchemaSection.KEY);
    exclude.rejectUnknownKeys();
    schemas.plan(file);
    lists.forEach(section -> section.read(file, prune));
    planLists();
    lists.reversed().forEach(Section::prune);
    policies.addStep();
    if (prune && lists.stream().flatMap(Section::pruned).findAny().isPresent()) {
      plan.at(0, "pruning", references()::check);
    }
    if (prune && file.has(SchemaSection.KEY)) {
      schemas.prune(topics.subjectsInUse(), subjects);
    }
    schemas.lock();
    rules.plan(file, prune, access);
    access.addToPlan();
  }

  private void planLists() {
    lists.forEach(Section::plan);
    if (plan.isReviewed()) {
      new MissingTargets(cluster, plan, exchanges, queues).report();
      plan.routeWith(references()::graph);
    }
  }

  private PrunedReferences references() {
    return new PrunedReferences(cluster, exchanges, queues, bindings, subscriptions, policies);
  }
}
