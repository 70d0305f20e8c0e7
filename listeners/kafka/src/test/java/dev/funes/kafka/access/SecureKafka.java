package dev.funes.kafka.access;

import dev.funes.kafka.KafkaSocket;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/** Connects Kafka clients to a secure cluster as any user, and changes its access rules. */
public final class SecureKafka implements AutoCloseable {
  private final FunesCluster cluster;
  private final Admin admin;

  public SecureKafka(FunesCluster cluster) {
    this.cluster = cluster;
    this.admin = Admin.create(config("admin"));
  }

  public Admin admin() {
    return admin;
  }

  public Map<String, Object> config(String user) {
    try {
      return new HashMap<>(
          Map.of(
              "bootstrap.servers", cluster.addresses("kafka"),
              "security.protocol", "SSL",
              "ssl.truststore.type", "PEM",
              "ssl.truststore.location", cluster.caFile().toString(),
              "ssl.keystore.type", "PEM",
              "ssl.keystore.key", Files.readString(cluster.keyFile(user)),
              "ssl.keystore.certificate.chain", Files.readString(cluster.certificateFile(user))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public KafkaSocket socket(String user) throws IOException {
    try (var engines = new DefaultSslEngineFactory()) {
      engines.configure(new ConfigDef().withClientSslSupport().parse(config(user)));
      return new KafkaSocket(
          engines.sslContext().getSocketFactory().createSocket(), cluster.addresses("kafka"));
    }
  }

  public void createTopics(String... names) throws Exception {
    admin
        .createTopics(Stream.of(names).map(name -> new NewTopic(name, 1, (short) 1)).toList())
        .all()
        .get();
  }

  /** Adds rules such as {@code "READ TOPIC orders"} or {@code "DENY ALL CLUSTER kafka-cluster"}. */
  public void grant(String user, String... rules) throws Exception {
    List<AclBinding> bindings = new ArrayList<>();
    for (String rule : rules) {
      String[] words = rule.replace("DENY ", "").split(" ", -1);
      bindings.add(
          new AclBinding(
              new ResourcePattern(ResourceType.valueOf(words[1]), words[2], PatternType.LITERAL),
              new AccessControlEntry(
                  "User:" + user,
                  "*",
                  AclOperation.valueOf(words[0]),
                  rule.startsWith("DENY ") ? AclPermissionType.DENY : AclPermissionType.ALLOW)));
    }
    admin.createAcls(bindings).all().get();
  }

  public void revokeAll(String user) throws Exception {
    var entries =
        new AccessControlEntryFilter("User:" + user, null, AclOperation.ANY, AclPermissionType.ANY);
    admin.deleteAcls(List.of(new AclBindingFilter(ResourcePatternFilter.ANY, entries))).all().get();
  }

  @Override
  public void close() {
    admin.close();
  }
}
