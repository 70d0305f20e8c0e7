package dev.funes.sharegroups;

import static dev.funes.sharegroups.DeadLetterReader.COPY;
import static dev.funes.sharegroups.DeadLetterReader.ENABLE;
import static dev.funes.sharegroups.DeadLetterReader.TOPIC;
import static dev.funes.sharegroups.ShareClients.configure;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.client.ClientConfig;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Dead letters are written with the current permissions of the user who set their topic. */
@Tag("cluster")
final class DeadLetterAccessTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("kafka").withSecurity();

  @Test
  void theAuthorMustWriteToTheTargetAndReadWhatIsCopied() throws Exception {
    try (var group = new ShareClients(config("admin"), "jobs", 1);
        Admin owner = Admin.create(config("owner"));
        var funes = dev.funes.client.Admin.open(nativeAdmin())) {
      group.createTopic("dlq.jobs", 1, Map.of(ENABLE, "true"));
      AclBinding write = rule("owner", WRITE, ResourceType.TOPIC, "dlq.jobs");
      grant(group, rule("member", READ, ResourceType.GROUP, "jobs"));
      grant(group, rule("member", READ, ResourceType.TOPIC, "jobs"));
      grant(group, rule("owner", ALTER_CONFIGS, ResourceType.GROUP, "jobs"));
      assertThatThrownBy(() -> configure(owner, group.resource(), TOPIC, "dlq.jobs"))
          .hasCauseInstanceOf(TopicAuthorizationException.class);
      group.configure(TOPIC, "dlq.jobs");
      assertThatThrownBy(() -> configure(owner, group.resource(), COPY, "true"))
          .hasCauseInstanceOf(TopicAuthorizationException.class);
      grant(group, write);
      configure(owner, group.resource(), COPY, "true");
      group.configure("share.delivery.count.limit", "3"); // It does not replace the author.

      group.produce("first");
      var member = group.join(config("member"));
      ShareClients.settle(member, 1, each -> member.acknowledge(each, AcknowledgeType.REJECT));
      DeadLetterReader.awaitProblem(funes, "jobs", "user owner has no READ permission");
      group.admin.deleteAcls(List.of(write.toFilter())).all().get();
      grant(group, rule("owner", READ, ResourceType.TOPIC, "jobs"));
      DeadLetterReader.awaitProblem(funes, "jobs", "user owner has no WRITE permission");
      group.configure(TOPIC, "dlq.jobs");

      assertThat(DeadLetterReader.read(group.config, "dlq.jobs", 1))
          .extracting(ConsumerRecord::value)
          .containsExactly("first");
    }
  }

  private static AclBinding rule(
      String user, AclOperation operation, ResourceType type, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
  }

  private static void grant(ShareClients group, AclBinding rule) throws Exception {
    group.admin.createAcls(List.of(rule)).all().get();
  }

  private static Map<String, Object> config(String user) throws IOException {
    return Map.of(
        "bootstrap.servers", CLUSTER.addresses("kafka"),
        "security.protocol", "SSL",
        "ssl.truststore.type", "PEM",
        "ssl.truststore.location", CLUSTER.caFile().toString(),
        "ssl.keystore.type", "PEM",
        "ssl.keystore.key", Files.readString(CLUSTER.keyFile(user)),
        "ssl.keystore.certificate.chain", Files.readString(CLUSTER.certificateFile(user)));
  }

  private static ClientConfig nativeAdmin() {
    return ClientConfig.builder()
        .servers(CLUSTER.addresses())
        .tls(CLUSTER.caFile())
        .certificate(CLUSTER.certificateFile("admin"), CLUSTER.keyFile("admin"))
        .build();
  }
}
