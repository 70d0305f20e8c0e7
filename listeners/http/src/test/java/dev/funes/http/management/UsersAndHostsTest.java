package dev.funes.http.management;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.client.DefinitionsPlan;
import dev.funes.client.UserDescription;
import dev.funes.http.TestHttp;
import dev.funes.http.management.ProvisionedBroker.Client;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Users, tags, virtual hosts and definitions files in the management API. */
@Tag("cluster")
@Tag("portable")
class UsersAndHostsTest {
  @RegisterExtension static final ProvisionedBroker BROKER = new ProvisionedBroker();

  /** The hashes are those of the password "pässword". */
  private static final String FILE =
      """
      {'rabbit_version':'3.12.0',\
      'users':[\
      {'name':'@sha256','password_hash':'kI3GCqRGmQczlAqvk1F/BgE7o1IKCiYD7K4Yf8LaCJMScJvK','hashing_algorithm':'rabbit_password_hashing_sha256','tags':['management'],'limits':{}},\
      {'name':'@sha512','password_hash':'kI3GCju7UUeJWBsL5Ep4tNOQuhC9U4Pw0ReHr9KQ3bAfhv+yjfu61Yi5fGDFSDHDagxz6MENhBXyqMdxjfsh7+Qe6t4=','hashing_algorithm':'rabbit_password_hashing_sha512','tags':'management, custom'},\
      {'name':'@md5','password_hash':'kI3GClsFnrIfRa/hk1s1NnQCOsY=','hashing_algorithm':'rabbit_password_hashing_md5','tags':'monitoring'},\
      {'name':'@plain','password':'pässword','tags':'management'},\
      {'name':'@none','password_hash':'','hashing_algorithm':'rabbit_password_hashing_sha256','tags':'management'}],\
      'vhosts':[{'name':'@v','metadata':{'description':'d','tags':['t'],'default_queue_type':'quorum'}}],\
      'permissions':[{'user':'@sha256','vhost':'@v','configure':'','write':'^in$','read':'.*'},\
      {'user':'@plain','vhost':'@v','configure':'.*','write':'.*','read':'.*'}],\
      'topic_permissions':[{'user':'@sha256','vhost':'@v','exchange':'in','write':'^a','read':''}],\
      'parameters':[{'component':'vhost-limits','vhost':'@v','name':'limits','value':[]}],'policies':[],\
      'queues':[{'name':'q','vhost':'@v','durable':true,'auto_delete':false,'arguments':{}}],\
      'exchanges':[{'name':'in','vhost':'@v','type':'topic','durable':true,'auto_delete':false,'internal':false,'arguments':{}}],\
      'bindings':[{'source':'in','vhost':'@v','destination':'q','destination_type':'queue','routing_key':'#','arguments':{}}]}\
      """;

  private final Client root = BROKER.root();

  @Test
  void importedUsersKeepTheirPasswordsAndPermissions() throws Exception {
    root.expect("204 POST definitions " + FILE);
    assertImported();
    root.reads(
        "users/@md5",
        "{'name':'@md5','password_hash':'kI3GClsFnrIfRa/hk1s1NnQCOsY=','hashing_algorithm':'rabbit_password_hashing_md5','tags':['monitoring'],'limits':{}}");
    root.reads("users/@sha512?columns=tags", "{'tags':['management','custom']}");
    root.reads(
        "permissions/@v/@sha256",
        "{'user':'@sha256','vhost':'@v','configure':'','write':'^in$','read':'.*'}");
    root.reads(
        "topic-permissions/@v/@sha256",
        "[{'user':'@sha256','vhost':'@v','exchange':'in','write':'^a','read':''}]");
    root.reads(
        "vhosts/@v?columns=description,tags,default_queue_type",
        "{'description':'d','tags':['t'],'default_queue_type':'quorum'}");
    BROKER.as("@plain", "pässword").reads("queues/@v/q?columns=type", "{'type':'quorum'}");
  }

  @Test
  void anExportRestoresEverythingAndASecondImportChangesNothing() throws Exception {
    ProvisionedBroker.onlyFunes();
    root.expect("204 POST definitions " + FILE);
    String exported = root.get("definitions").toString();
    Connection open = BROKER.connect("@plain", "pässword", "@v", 1);
    List<Object> before = BROKER.metadata();
    root.expect("204 POST definitions " + FILE);
    root.http.post("/api/definitions", exported).ok();
    assertThat(BROKER.metadata()).isEqualTo(before);
    assertThat(ProvisionedBroker.isAllowed(open, on -> on.basicGet("q", true))).isTrue();

    root.expect(
        """
        204 DELETE vhosts/@v
        204 POST users/bulk-delete {'users':['@sha256','@sha512','@md5','@plain','@none']}
        """);
    root.http.post("/api/definitions", exported).ok();
    assertImported();
    assertThat(root.get("definitions").toString()).isEqualTo(exported);
  }

  @Test
  void aFileWithWhatCannotBeEnforcedIsRejectedByNameAndChangesNothing() {
    ProvisionedBroker.onlyFunes();
    List<Object> before = BROKER.metadata();
    Map.of(
            "user '@sha256': the write permission 'a(?!b)' in vhost '@v'",
            FILE.replace("^in$", "a(?!b)"),
            "the write permission '(?!a)b' on exchange 'in'",
            FILE.replace("'^a'", "'(?!a)b'"),
            "user '@md5': password_hash must have 36 bytes",
            FILE.replace("_md5'", "_sha256'"),
            "user '@md5': hashing_algorithm",
            FILE.replace("_md5'", "_bcrypt'"),
            "user @eve does not exist",
            FILE.replace("'user':'@plain'", "'user':'@eve'"),
            "users[0]: limits of user '@sha256'",
            FILE.replace("'limits':{}", "'limits':{'max-channels':1}"),
            "default_queue_type of vhost '@v'",
            FILE.replace("quorum", "stream"),
            "parameters[0]: limits of vhost '@v'",
            FILE.replace("'value':[]", "'value':{'max-queues':1}"),
            "bindings[0]: binding out -> queue q with key # in vhost @v: exchange out is neither",
            FILE.replace("'source':'in'", "'source':'out'"))
        .forEach((named, file) -> {
          TestHttp.Reply reply = root.send("POST definitions " + file);
          assertThat(reply.status()).as(named).isEqualTo(400);
          assertThat(reply.json().get("reason").asText()).contains(BROKER.named(named));
        });
    assertThat(BROKER.metadata()).isEqualTo(before);
  }

  @Test
  void applyingAFileCreatesItsUsersAndNotesWhatItLeavesOut() throws Exception {
    ProvisionedBroker.onlyFunes();
    try (Admin client = TestHttp.admin(BROKER.cluster())) {
      assertThat(apply(client, FILE.replace("_sha256'", "_bcrypt'")).notes())
          .satisfiesExactly(
              note -> assertThat(note).contains(BROKER.named("user @sha256 is not carried over")),
              note ->
                  assertThat(note)
                      .contains(BROKER.named("topic permission of @sha256 on exchange in")),
              note -> assertThat(note).contains(BROKER.named("permission of @sha256 in vhost @v")));
      root.expect("404 GET permissions/@v/@sha256\n200 GET permissions/@v/@plain");

      apply(client, FILE);
      assertImported();
      root.reads("queues/@v/q?columns=type", "{'type':'quorum'}");
      assertThat(apply(client, FILE).changes()).isEmpty();
    }
  }

  private static DefinitionsPlan apply(Admin client, String file) {
    byte[] bytes = BROKER.named(file).replace('\'', '"').getBytes(UTF_8);
    DefinitionsPlan plan = client.definitions().plan("definitions.json", bytes, false);
    client.definitions().apply(plan);
    return plan;
  }

  @Test
  void aTagAllowsWhatItAllowsInRabbitMq() {
    Client administrator = BROKER.user("@administrator", "administrator");
    administrator.expect(
        """
        201 PUT vhosts/@mine {}
        201 PUT vhosts/@other {}
        201 PUT queues/@mine/q {'durable':true}
        201 PUT queues/@other/q {'durable':true}
        204 DELETE permissions/@other/@administrator
        200 GET queues/@other/q
        401 PUT queues/@other/new {'durable':true}
        401 POST queues/@other/q/get {'count':1,'ackmode':'ack_requeue_true','encoding':'auto'}
        200 GET users
        200 GET nodes
        """);
    for (String tag : List.of("none", "management", "policymaker", "monitoring")) {
      Client user = BROKER.user("@" + tag, tag);
      BROKER.permit("@" + tag, "@mine", "^" + tag, "", "");
      boolean manages = !tag.equals("none");
      boolean monitors = tag.equals("monitoring");
      user.expect((manages ? 200 : 401) + " GET queues/@mine/q");
      user.expect((manages ? 201 : 401) + " PUT queues/@mine/" + tag + " {'durable':true}");
      user.expect((monitors ? 200 : 401) + " GET nodes");
      user.expect(
          """
          401 GET queues/@other/q
          401 DELETE queues/@mine/q
          401 GET users
          401 GET permissions
          401 PUT users/@new {'password':'p','tags':'administrator'}
          401 PUT permissions/@other/@management {'configure':'.*','write':'.*','read':'.*'}
          401 POST definitions {'users':[{'name':'@new','password':'p','tags':'administrator'}]}
          401 PUT vhosts/@mine {'description':'changed'}
          401 DELETE vhosts/@mine
          401 DELETE users/@administrator
          """);
      if (manages) {
        user.reads("whoami?columns=name,tags", "{'name':'@%s','tags':['%s']}".formatted(tag, tag));
        List<String> hosts = user.get("vhosts?columns=name").findValuesAsText("name");
        assertThat(hosts).contains(BROKER.named("@mine"));
        assertThat(hosts.contains(BROKER.named("@other"))).isEqualTo(monitors);
        assertThat(user.get("queues").findValuesAsText("vhost"))
            .containsOnly(BROKER.named("@mine"));
      }
    }
  }

  @Test
  void anAdministratorGainsNothingThatOnlyRulesGive() {
    ProvisionedBroker.onlyFunes();
    Client administrator = BROKER.user("@administrator", "administrator");
    String service = BROKER.named("@service");
    try (Admin client = TestHttp.admin(BROKER.cluster())) {
      client.security().createUser(service, "a long password");
      client
          .security()
          .addRules(
              List.of(
                  AccessRule.allow(service, Operation.ALTER, ResourceType.CLUSTER, "*"),
                  AccessRule.allow(
                      service + "-certificate", Operation.READ, ResourceType.TOPIC, "ledger")));
      administrator.expect(
          """
          401 PUT users/@service {'password':'a long password','tags':''}
          401 PUT users/@service-certificate {'password':'p','tags':''}
          401 DELETE users/@service
          400 PUT users/admin {'password':'p','tags':''}
          """);
      administrator.reads(
          "users/@service?columns=password_hash,hashing_algorithm",
          "{'password_hash':'','hashing_algorithm':'funes_hidden'}");
      administrator.http.post("/api/definitions", administrator.get("definitions").toString()).ok();
      BROKER.as("@service", "a long password").expect("200 GET users");
      assertThat(administrator.http.get("/api/v1/users").status()).isEqualTo(403);
      assertThat(administrator.http.post("/api/v1/topics", "{\"name\":\"t\"}").status())
          .isEqualTo(403);

      client
          .security()
          .addRules(
              List.of(
                  AccessRule.deny(
                      BROKER.named("@administrator"),
                      Operation.READ,
                      ResourceType.TOPIC,
                      "ledger")));
      administrator.expect("401 PUT users/@twin {'password':'p','tags':''}");
    }
  }

  @Test
  void anImportedAdminDoesNotBecomeTheSuperUser() {
    ProvisionedBroker.onlyFunes();
    JsonNode response =
        root.send(
                "POST definitions {'users':[{'name':'admin','password':'admin','tags':'administrator'}]}")
            .ok();
    assertThat(response.at("/warnings/0").asText())
        .startsWith("the password of user admin is not imported");
    BROKER.as("admin", "admin").expect("401 GET whoami");
    root.expect("204 DELETE users/admin");
  }

  @Test
  void aNativePasswordReplacesAnImportedOneAndKeepsThePermissions() throws Exception {
    ProvisionedBroker.onlyFunes();
    root.expect("204 POST definitions " + FILE);
    Connection old = BROKER.connect("@sha256", "pässword", "@v", 1);
    try (Admin client = TestHttp.admin(BROKER.cluster())) {
      assertThat(client.security().listUsers())
          .contains(new UserDescription(BROKER.named("@md5"), List.of("RABBITMQ-MD5"), false));
      client.security().setPassword(BROKER.named("@sha256"), "another password");
    }
    BROKER.as("@sha256", "pässword").expect("401 GET queues/@v/q");
    BROKER.as("@sha256", "another password").expect("200 GET queues/@v/q");
    await().until(() -> !old.isOpen());
  }

  @Test
  void deletingAVirtualHostDeletesItsContentsAndNothingElse() throws Exception {
    BROKER.user("@u", "");
    for (String host : List.of("@a.b", "@a_b")) {
      root.expect("201 PUT vhosts/" + host + " {'default_queue_type':'quorum'}");
      BROKER.permit("@u", host, ".*", ".*", ".*");
      Channel channel = BROKER.connect("@u", host).createChannel();
      channel.queueDeclare("q", true, false, false, null);
      channel.queueDeclare("temporary", true, false, true, null);
      channel.exchangeDeclare("e", "fanout");
      channel.queueBind("q", "e", "");
      channel.queueBind("q", "amq.topic", "#");
      root.reads(
          "queues/" + host + "?columns=name,type",
          "[{'name':'q','type':'quorum'},{'name':'temporary','type':'classic'}]");
    }
    root.expect(
        """
        204 DELETE vhosts/@a.b
        404 GET vhosts/@a.b
        404 DELETE vhosts/@a.b
        404 GET permissions/@a.b/@u
        200 GET permissions/@a_b/@u
        200 GET queues/@a_b/q
        201 PUT vhosts/@a.b {}
        404 GET exchanges/@a.b/e
        """);
    root.reads("queues/@a.b", "[]");
    root.reads("bindings/@a.b", "[]");
    root.reads("vhosts/@a.b?columns=default_queue_type", "{'default_queue_type':'classic'}");

    ProvisionedBroker.onlyFunes();
    assertThat(root.http.get("/api/v1/topics").text())
        .contains(BROKER.named("@a_b.q"))
        .doesNotContain(
            ResourceNames.queue(BROKER.named("@a.b"), "q"),
            ResourceNames.exchangeTopic(BROKER.named("@a.b"), "e"));
    root.expect(
        """
        400 DELETE vhosts/%2F
        201 PUT queues/@undeclared/q {}
        200 GET vhosts/@undeclared
        204 PUT vhosts/@undeclared {'protected_from_deletion':true}
        412 DELETE vhosts/@undeclared
        204 PUT vhosts/@undeclared {}
        """);
  }

  private void assertImported() throws Exception {
    for (String user : List.of("@sha256", "@sha512", "@md5", "@plain")) {
      BROKER.as(user, "pässword").expect("200 GET whoami");
      BROKER.as(user, "password").expect("401 GET whoami");
    }
    BROKER.as("@none", "").expect("401 GET whoami");
    Connection user = BROKER.connect("@sha256", "pässword", "@v", 2);
    assertThat(
            ProvisionedBroker.isAllowed(user, on -> on.basicPublish("in", "b", null, new byte[1])))
        .isFalse();
    assertThat(
            ProvisionedBroker.isAllowed(user, on -> on.basicPublish("in", "a", null, new byte[1])))
        .isTrue();
    assertThat(user.createChannel().basicGet("q", true)).isNotNull();
  }
}
