package dev.funes.http.management;

import static dev.funes.http.management.ProvisionedBroker.isAllowed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.http.TestHttp;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Imports the same files with {@code funes apply} and through the management API. */
@Tag("cluster")
class ImportFilesTest {
  @RegisterExtension static final ProvisionedBroker BROKER = new ProvisionedBroker();

  /** Each line has a part of the error, and the sections of a file. */
  private static final String REJECTED =
      """
      the read permission 'a(?!b)' in vhost '@v' | 'permissions':[{'user':'@app','vhost':'@v','configure':'','write':'','read':'a(?!b)'}]
      on exchange 'amq.topic' | 'topic_permissions':[{'user':'@app','vhost':'@v','exchange':'amq.topic','write':'a++','read':''}]
      the write permission 'a++' | 'users':[{'name':'@new','permissions':{'@v':{'configure':'','write':'a++','read':''}}}]
      user '@app': hashing_algorithm | 'users':[{'name':'@app','password_hash':'AAAA','hashing_algorithm':'bcrypt'}]
      forwards messages | 'parameters':[{'vhost':'@v','name':'away','component':'shovel','value':{}}]
      limits of user '@new' | 'users':[{'name':'@new','limits':{'max-connections':1}}]
      limits of vhost '@v' | 'vhosts':[{'name':'@v','limits':{'max-queues':1}}]
      limits of vhost '@v' | 'parameters':[{'component':'vhost-limits','vhost':'@v','name':'limits','value':{'max-queues':1}}]
      @kafka has a password of its own | 'users':[{'name':'@kafka','password':'other'}]
      @kafka has a password of its own | 'users':[{'name':'@kafka','password_hash':''}]
      @ruled has access rules | 'users':[{'name':'@ruled','password':'other'}]
      logs in as @ruled | 'users':[{'name':'CN=@ruled,O=Acme'}]
      logs in as @app | 'users':[{'name':'CN=@app,O=Acme'}]
      logs in as admin | 'users':[{'name':'CN=admin,O=Acme'}]
      logs in as @billing | 'users':[{'name':'CN=@billing,O=Other'}]
      logs in as @twin | 'users':[{'name':'CN=@twin,O=Acme'},{'name':'CN=@twin,O=Other'}]
      logs in as @pair | 'users':[{'name':'CN=@pair,O=Acme'},{'name':'@pair'}]
      @billing stands for a certificate | 'users':[{'name':'@billing','password':'other'}]
      bindings[0] | 'bindings':[{'vhost':'@v','source':'absent','destination':'q','destination_type':'queue'}]
      queues[0] | 'queues':[{'vhost':'@v','name':'q','durable':true,'arguments':{'x-max-length':1}}]
      """;

  /**
   * These entries restrict no user. Only a plan can show that they are left out before it happens.
   */
  private static final String UNSUPPORTED =
      """
      queue history | 'queues':[{'vhost':'@v','name':'history','durable':true,'arguments':{'x-queue-type':'rabbit_mqtt_qos0_queue'}}]
      exchange dice | 'exchanges':[{'vhost':'@v','name':'dice','type':'x-random'}]
      entry away | 'parameters':[{'vhost':'@v','name':'away','component':'other_plugin','value':{}}]
      user @new | 'users':[{'name':'@new','password_hash':'AAAA','hashing_algorithm':'bcrypt'}]
      permission of @absent | 'permissions':[{'user':'@absent','vhost':'@v','configure':'','write':'','read':''}]
      """;

  private static final String WARNINGS =
      """
      mqtt-certificate-virtual-hosts | 'users':[],'global_parameters':[{'name':'mqtt_default_vhosts','value':{'CN=a':'b'}}]
      mqtt-virtual-host | 'users':[],'global_parameters':[{'name':'mqtt_port_to_vhost_mapping','value':{'1884':'b'}}]
      its certificate logs in as @both | 'users':[{'name':'CN=@both','password':'secret'}]
      """;

  @ParameterizedTest
  @EnumSource
  void anExportOfRabbitMqWorksWithoutTheQueuesOfItsSubscribers(ImportPath path) throws Exception {
    BROKER.user("@app", "");
    BROKER.permit("@app", "@v", ".*", ".*", ".*");

    assertThat(path.send(BROKER, "admin", export()).ok())
        .contains(
            "queue mqtt-subscription-pumpqos1", "queue stomp-subscription-", "queue amq.gen-");

    Connection app = BROKER.connect("@app", "@v");
    assertThat(isAllowed(app, on -> on.basicGet("a.secret", true))).isFalse();
    assertThat(isAllowed(app, on -> on.basicPublish("in", "", null, new byte[1]))).isTrue();
    assertThat(app.createChannel().basicGet("q", true)).isNotNull();
    BROKER
        .root()
        .reads(
            "queues/@v?columns=name,policy,operator_policy",
            "[{'name':'a.secret','policy':null,'operator_policy':null},{'name':'q','policy':'p','operator_policy':'o'}]");
    List<Object> before = BROKER.metadata();
    path.send(BROKER, "admin", export()).ok();
    assertThat(BROKER.metadata()).isEqualTo(before);
  }

  @ParameterizedTest
  @EnumSource
  void aCertificateHasThePermissionsOfItsDistinguishedName(ImportPath path) {
    String permission =
        "'permissions':[{'user':'CN=@pay,O=Acme','vhost':'@v','configure':'%s','write':'','read':''}]";
    TestHttp holder = TestHttp.as(BROKER.cluster(), 1, BROKER.named("@pay"));
    String queue = BROKER.named("/api/queues/@v/q");

    send(
            path,
            "'users':[{'name':'CN=@pay,O=Acme','tags':'management'}]," + permission.formatted("q"))
        .ok();
    assertThat(holder.send("PUT", queue, "{}").status()).isEqualTo(201);

    send(path, permission.formatted("")).ok();
    assertThat(holder.send("DELETE", queue, "").status()).isEqualTo(401);
  }

  @ParameterizedTest
  @EnumSource
  void onlyANewUserGetsItsInlinePermissions(ImportPath path) {
    String user =
        "'users':[{'name':'@u','permissions':{'@v':{'configure':'','write':'','read':'%s'}}}]";

    send(path, user.formatted("a")).ok();
    String warnings = send(path, user.formatted("b")).ok();

    BROKER.root().reads("permissions/@v/@u?columns=read", "{'read':'a'}");
    assertThat(warnings).contains("only for a new user");
  }

  @ParameterizedTest
  @EnumSource
  void aMergeOrALostRestrictionIsRejectedByNameAndChangesNothing(ImportPath path) throws Exception {
    path.send(BROKER, "admin", export()).ok();
    try (Admin admin = TestHttp.admin(BROKER.cluster())) {
      admin.security().createUser(BROKER.named("@kafka"), "a long password");
      admin
          .security()
          .addRules(
              List.of(
                  AccessRule.allow(
                      BROKER.named("@ruled"), Operation.READ, ResourceType.TOPIC, "ledger")));
    }
    List<Object> before = BROKER.metadata();

    expect(path, REJECTED, ",'exchanges':[{'vhost':'@v','name':'new'}]", false);
    String narrower =
        "{'vhosts':[],'permissions':[{'user':'@app','vhost':'@v','configure':'','write':'','read':''}]}";
    assertThat(path.send(BROKER, "@ruled", narrower))
        .matches(result -> !result.succeeded())
        .extracting(ImportPath.Result::text)
        .asString()
        .contains(BROKER.named("permission of @app"), "ALTER");

    assertThat(BROKER.metadata()).isEqualTo(before);
  }

  @ParameterizedTest
  @EnumSource
  void whatFunesLacksIsNamed(ImportPath path) {
    List<Object> before = BROKER.metadata();
    expect(path, UNSUPPORTED, "", path == ImportPath.APPLY);
    assertThat(BROKER.metadata()).isEqualTo(before);

    expect(path, WARNINGS, "", true);
    BROKER.root().expect("204 DELETE users/CN=@both");
  }

  @ParameterizedTest
  @EnumSource
  void aRepeatedImportKeepsAPasswordThatWasReplaced(ImportPath path) throws Exception {
    path.send(BROKER, "admin", export()).ok();
    try (Admin admin = TestHttp.admin(BROKER.cluster())) {
      admin.security().setPassword(BROKER.named("@app"), "a long password");
    }

    assertThat(path.send(BROKER, "admin", export()).ok())
        .contains(BROKER.named("the password of user @app is not imported"));

    BROKER.as("@app", "a long password").expect("200 GET whoami");
    BROKER.as("@app").expect("401 GET whoami");
  }

  @Test
  void simultaneousImportsOfOneFileAllSucceed() throws Exception {
    String file = export();
    Callable<String> task = () -> ImportPath.MANAGEMENT_API.send(BROKER, "admin", file).ok();

    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var result : threads.invokeAll(Collections.nCopies(6, task))) {
        assertThat(result.get()).contains("warnings");
      }
    }
  }

  @Test
  void theManagementApiLimitsThePasswordsThatItHashes() {
    var users = IntStream.range(0, 501).mapToObj("{'name':'@%d','password':'p'}"::formatted);

    expect(ImportPath.MANAGEMENT_API, "at most 500 users | 'users':" + users.toList(), "", false);
  }

  private static void expect(ImportPath path, String table, String more, boolean succeeds) {
    SoftAssertions all = new SoftAssertions();
    for (String line : table.lines().toList()) {
      String[] row = line.split(" \\| ", 2);
      ImportPath.Result result = send(path, row[1] + more);
      all.assertThat(result.succeeded()).as(line).isEqualTo(succeeds);
      all.assertThat(result.text()).as(line).contains(BROKER.named(row[0]));
    }
    all.assertAll();
  }

  private static ImportPath.Result send(ImportPath path, String sections) {
    return path.send(BROKER, "admin", "{'rabbit_version':'4.2.5'," + sections + "}");
  }

  /** One virtual host and its users, from {@code GET /api/definitions} of RabbitMQ 4.2.5. */
  private static String export() throws IOException {
    try (InputStream in = ImportFilesTest.class.getResourceAsStream("rabbitmq-export.json")) {
      return new String(in.readAllBytes(), UTF_8).replace("'", "");
    }
  }
}
