package dev.funes.server.definitions;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.security.AclMessages;
import dev.funes.proto.v1.AclEffect;
import dev.funes.proto.v1.AclOperation;
import dev.funes.proto.v1.AclPattern;
import dev.funes.proto.v1.AclResourceType;
import dev.funes.proto.v1.AclRule;
import dev.funes.security.Acl;
import dev.funes.server.config.ConfigSection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads and writes access rules. An entry stands for one rule for each of its operations. */
final class RuleEntries {
  private static final String PREFIX = "-prefix";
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

  private RuleEntries() {}

  static List<Acl> parse(ConfigSection entry, String principal) {
    String resource = FileValues.oneOf(entry, RESOURCES);
    String effect = FileValues.oneOf(entry, List.of("allow", "deny"));
    if (resource.equals("cluster") && !entry.flag(resource, false)) {
      throw entry.problem(resource, "must be true");
    }
    AclRule.Builder rule =
        AclRule.newBuilder()
            .setPrincipal(principal)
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
        .map(word ->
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

  /** The rules of a role are written without a principal. */
  static List<Map<String, Object>> written(Collection<Acl> rules, boolean hasPrincipal) {
    Map<AclRule, List<String>> grouped = new LinkedHashMap<>();
    for (AclRule rule : sorted(rules.stream())) {
      grouped
          .computeIfAbsent(rule.toBuilder().clearOperation().build(), _ -> new ArrayList<>())
          .add(FileValues.word(rule.getOperation()));
    }
    return grouped.entrySet().stream()
        .map(each -> written(each.getKey(), each.getValue(), hasPrincipal))
        .toList();
  }

  private static Map<String, Object> written(
      AclRule rule, List<String> operations, boolean hasPrincipal) {
    return new Fields()
        .put("principal", hasPrincipal ? rule.getPrincipal() : null)
        .put(resource(rule), isCluster(rule) ? true : rule.getResourceName())
        .put(FileValues.word(rule.getEffect()), operations)
        .put("host", rule.getHost(), Acl.ANY)
        .written();
  }

  static List<AclRule> sorted(Stream<Acl> rules) {
    return rules
        .map(AclMessages::toProto)
        .map(rule -> Map.entry(name(rule.getPrincipal(), rule), rule))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Such as {@code alice on topic orders: allow read}. */
  static String name(String subject, AclRule rule) {
    return subject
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
}
