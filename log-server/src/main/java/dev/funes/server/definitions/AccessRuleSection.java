package dev.funes.server.definitions;

import dev.funes.broker.SecurityApi;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.security.AclMessages;
import dev.funes.proto.v1.AclEffect;
import dev.funes.proto.v1.AclFilter;
import dev.funes.proto.v1.AclOperation;
import dev.funes.proto.v1.AclPattern;
import dev.funes.proto.v1.AclResourceType;
import dev.funes.proto.v1.AclRule;
import dev.funes.proto.v1.AddAclsRequest;
import dev.funes.proto.v1.RemoveAclsRequest;
import dev.funes.security.AccessRules;
import dev.funes.security.Acl;
import dev.funes.security.EffectiveRules;
import dev.funes.security.Grantee;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.server.config.ConfigSection;
import dev.funes.server.config.YamlValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** The access rules of a file. An entry stands for one rule for each of its operations. */
record AccessRuleSection(ClusterAccess cluster, Plan plan) {
  static final String KEY = "access-rules";
  private static final String PREFIX = "-prefix";
  private static final int REQUEST_RULES_MAX = 1_000;
  private static final List<String> RESOURCES =
      List.of(
          "cluster",
          "topic",
          "topic-prefix",
          "group",
          "group-prefix",
          "transactional-id",
          "transactional-id-prefix",
          "subject",
          "subject-prefix",
          "mqtt-topic");

  void export(Map<String, Object> file) {
    if (!cluster.allows(Operation.DESCRIBE, Resource.CLUSTER)) {
      plan.note("access rules are left out: they need DESCRIBE on the cluster");
      return;
    }
    Map<AclRule, List<String>> grouped = new LinkedHashMap<>();
    sorted(cluster.view().security().acls().stream())
        .forEach(
            rule ->
                grouped
                    .computeIfAbsent(
                        rule.toBuilder().clearOperation().build(), _ -> new ArrayList<>())
                    .add(FileValues.word(rule.getOperation())));
    file.put(
        KEY,
        grouped.entrySet().stream().map(each -> written(each.getKey(), each.getValue())).toList());
  }

  void plan(ConfigSection file, boolean prune) {
    Set<Acl> after = new HashSet<>();
    for (ConfigSection entry : FileValues.entries(file, KEY)) {
      plan.at(entry.mapping().line(), "access rule", () -> after.addAll(parse(entry)));
    }
    YamlValue section = file.value(KEY);
    if (section != null) {
      plan.at(section.line(), KEY, () -> compare(after, prune));
    }
  }

  static String principal(ConfigSection entry) {
    String name = entry.text("principal");
    if (name.startsWith("User:")) {
      throw entry.problem("principal", "must not have Kafka's prefix 'User:'");
    }
    return name;
  }

  private void compare(Set<Acl> after, boolean prune) {
    cluster.require(Operation.DESCRIBE, Resource.CLUSTER);
    Set<Acl> before = Set.copyOf(cluster.view().security().acls());
    for (Acl rule : before) {
      if (!prune) {
        after.add(rule);
      } else if (isRestricted()
          && rule.effect() == Acl.Effect.ALLOW
          && rule.principal().equals(caller())
          && after.add(rule)) {
        plan.note(
            "the rules that allow %s, who applies the file, are not pruned".formatted(caller()));
      }
    }
    if (after.equals(before)) {
      return;
    }
    cluster.require(Operation.ALTER, Resource.CLUSTER);
    requireNoLockout(after);
    SecurityApi security = cluster.broker().security();
    // No intermediate state grants a permission that both the old and the new rules withhold.
    for (List<AclRule> batch : batches("create", after, before, AclEffect.ACL_EFFECT_DENY)) {
      plan.step(
          Plan.Phase.ACCESS_RULES,
          () ->
              security.addAcls(
                  cluster.context(), AddAclsRequest.newBuilder().addAllRules(batch).build()));
    }
    for (List<AclRule> batch : batches("delete", before, after, AclEffect.ACL_EFFECT_ALLOW)) {
      var request =
          RemoveAclsRequest.newBuilder()
              .addAllFilters(batch.stream().map(AccessRuleSection::filter).toList())
              .build();
      plan.step(Plan.Phase.ACCESS_RULES, () -> security.removeAcls(cluster.context(), request));
    }
  }

  /** Lists the rules that only the first set has, and splits them into requests. */
  private List<List<AclRule>> batches(
      String action, Set<Acl> rules, Set<Acl> others, AclEffect first) {
    List<AclRule> changed = sorted(rules.stream().filter(rule -> !others.contains(rule)));
    changed.forEach(rule -> plan.change(action, "access-rule", name(rule), List.of()));
    return changed.stream()
        .sorted(Comparator.comparing(rule -> rule.getEffect() != first))
        .gather(Gatherers.windowFixed(REQUEST_RULES_MAX))
        .toList();
  }

  private void requireNoLockout(Set<Acl> after) {
    EffectiveRules rules =
        cluster
            .view()
            .security()
            .withRules(new AccessRules(after))
            .rulesOf(Grantee.of(cluster.context().principal()));
    for (Operation needed : List.of(Operation.ALTER, Operation.DESCRIBE)) {
      if (isRestricted()
          && !rules
              .decide(cluster.context().connection().host(), needed, Resource.CLUSTER)
              .allowed()) {
        throw Plan.invalid(
            "%s would lose %s on the cluster, and could not undo that; keep the permission, or apply the file as a super-user"
                .formatted(caller(), needed));
      }
    }
  }

  private boolean isRestricted() {
    return !cluster.context().principal().isUnrestricted()
        && cluster
            .broker()
            .nodeSecurity()
            .filter(security -> security.superUsers().contains(caller()))
            .isEmpty();
  }

  private String caller() {
    return cluster.context().principal().name();
  }

  private static List<Acl> parse(ConfigSection entry) {
    String resource = FileValues.oneOf(entry, RESOURCES);
    String effect = FileValues.oneOf(entry, List.of("allow", "deny"));
    if (resource.equals("cluster") && !entry.flag(resource, false)) {
      throw entry.problem(resource, "must be true");
    }
    AclRule.Builder rule =
        AclRule.newBuilder()
            .setPrincipal(principal(entry))
            .setHost(FileValues.text(entry, "host").orElse(Acl.ANY))
            .setResourceType(
                FileValues.constant(
                    entry, resource, resource.replace(PREFIX, ""), AclResourceType.class))
            .setResourceName(resourceName(entry, resource))
            .setPattern(
                resource.endsWith(PREFIX)
                    ? AclPattern.ACL_PATTERN_PREFIX
                    : AclPattern.ACL_PATTERN_LITERAL)
            .setEffect(FileValues.constant(entry, effect, effect, AclEffect.class));
    entry.rejectUnknownKeys();
    return FileValues.list(entry, effect).stream()
        .map(
            word ->
                AclMessages.toAcl(
                    rule.setOperation(FileValues.constant(entry, effect, word, AclOperation.class))
                        .build()))
        .toList();
  }

  /** With a virtual host, a group is a queue, and a topic is that of a queue or an exchange. */
  private static String resourceName(ConfigSection entry, String resource) {
    String name = resource.equals("cluster") ? Acl.ANY : FileValues.name(entry, resource);
    if (!entry.has("vhost")) {
      return name;
    }
    if (name.endsWith(Acl.ANY) || !List.of("topic", "group").contains(resource)) {
      throw entry.problem("vhost", "requires the name of one topic or group");
    }
    String host = FileValues.host(entry);
    return resource.equals("topic")
        ? ResourceNames.givenTopic(host, name)
        : ResourceNames.givenQueue(host, name);
  }

  private static Map<String, Object> written(AclRule rule, List<String> operations) {
    return new Fields()
        .put("principal", rule.getPrincipal())
        .put(resource(rule), isCluster(rule) ? true : rule.getResourceName())
        .put(FileValues.word(rule.getEffect()), operations)
        .put("host", rule.getHost(), Acl.ANY)
        .written();
  }

  private static List<AclRule> sorted(Stream<Acl> rules) {
    return rules
        .map(AclMessages::toProto)
        .map(rule -> Map.entry(name(rule), rule))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  private static String name(AclRule rule) {
    return rule.getPrincipal()
        + (rule.getHost().equals(Acl.ANY) ? "" : " from " + rule.getHost())
        + " on "
        + resource(rule)
        + (isCluster(rule) ? "" : " " + rule.getResourceName())
        + ": "
        + FileValues.word(rule.getEffect())
        + " "
        + FileValues.word(rule.getOperation());
  }

  private static boolean isCluster(AclRule rule) {
    return rule.getResourceType() == AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
  }

  private static String resource(AclRule rule) {
    return FileValues.word(rule.getResourceType())
        + (rule.getPattern() == AclPattern.ACL_PATTERN_PREFIX ? PREFIX : "");
  }

  private static AclFilter filter(AclRule rule) {
    return AclFilter.newBuilder()
        .setPrincipal(rule.getPrincipal())
        .setHost(rule.getHost())
        .setResourceType(rule.getResourceType())
        .setResourceName(rule.getResourceName())
        .setPattern(rule.getPattern())
        .setOperation(rule.getOperation())
        .setEffect(rule.getEffect())
        .build();
  }
}
