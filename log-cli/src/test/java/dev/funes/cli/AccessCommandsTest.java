package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code funes user}, {@code funes acl}, {@code funes role} and {@code funes quota}. */
@Tag("slow")
class AccessCommandsTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withSecurity();

  private final Cli cli = new Cli(CLUSTER.addresses());

  @Test
  void aUserLogsInWithItsCurrentPasswordUntilItIsDeleted(@TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("password"), "\uFEFF pässword 1 \r\n");
    assertThat(admin("user create ann --password-file " + file).succeeded().text())
        .isEqualTo("created user ann\n");
    logIn("ann", " pässword 1 ").succeeded();
    admin("user create ann --generate").failedWith(ExitCode.CONFLICT, "user ann already exists");

    String generated = admin("user passwd ann --generate").succeeded().text();
    assertThat(generated).matches("[\\w-]{32}\n");
    logIn("ann", generated).succeeded();
    assertThat(logIn("ann", " pässword 1 ").exitCode()).isEqualTo(ExitCode.DENIED);

    assertThat(admin("user passwd ann --password-file - -f json", "from a pipe\n").text())
        .isEqualTo("{\"name\":\"ann\",\"password\":null}\n");
    logIn("ann", "from a pipe").succeeded();
    assertThat(admin("user list -f json").lines())
        .containsSubsequence(
            "{\"name\":\"admin\",\"superUser\":true,\"mechanisms\":[]}",
            "{\"name\":\"ann\",\"superUser\":false,\"mechanisms\":[\"SCRAM-SHA-256\",\"SCRAM-SHA-512\"]}");

    admin("acl add ann --producer --topic notes").succeeded();
    admin("user delete ann --yes").succeeded();
    assertThat(logIn("ann", "from a pipe").exitCode()).isEqualTo(ExitCode.DENIED);
    admin("acl remove ann --all").failedWith(ExitCode.NOT_FOUND, "no access rule matches");
    admin("user delete ann --yes").failedWith(ExitCode.NOT_FOUND, "user ann does not exist");
    admin("user passwd ann --generate").failedWith(ExitCode.NOT_FOUND, "user ann does not exist");
  }

  @Test
  void removingARuleNamesTheRoutesThatItStopsAndOneCommandResumesThem() {
    String password = admin("user create anna --generate").succeeded().text();
    admin("exchange create sales --type fanout").succeeded();
    admin("queue create invoices").succeeded();
    admin("queue create private").succeeded();
    for (String user : List.of("anna", "service")) {
      admin("acl add %s --operation all --topic exchange.sales".formatted(user)).succeeded();
      admin("acl add %s --operation all --topic invoices --group invoices".formatted(user))
          .succeeded();
    }
    admin("acl add anna --operation all --topic private --group private").succeeded();
    for (String queue : List.of("invoices", "private")) {
      run(
              "exchange bind sales --queue " + queue,
              password,
              "--auth-user=anna",
              "--auth-password-file=-")
          .succeeded();
    }
    assertThat(admin("route list --author anna").succeeded().lines()).hasSize(3);

    assertThat(admin("acl remove anna --all").succeeded().err())
        .contains(
            "2 routes are now stopped", "exchange.sales to invoices", "funes route take-over");

    assertThat(admin("cluster status").text()).contains("with warnings", "stopped routes (2)");
    assertThat(admin("doctor").text()).contains("2 routes are stopped");
    assertThat(admin("explain topic exchange.sales").text()).contains("2 routes are stopped");

    Cli.Result taken = admin("route take-over --author anna --to service");
    assertThat(taken.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(taken.err()).contains("took over 1 route; skipped 1", "user service has no WRITE");
    admin("route delete --yes").failedWith(ExitCode.USAGE, "an author or an id is required");
    assertThat(admin("route delete --author anna --yes").succeeded().err())
        .contains("deleted 1 route");
    assertThat(admin("route list -f json").lines())
        .singleElement()
        .asString()
        .contains("\"target\":\"invoices\"", "\"author\":\"service\"", "\"problem\":null");
  }

  @Test
  void anAccessKeyIsShownOnceAndDeletedByItsId() {
    admin("user key create kim").failedWith(ExitCode.NOT_FOUND, "user kim does not exist");
    admin("user create kim --generate").succeeded();

    List<String> created = admin("user key create kim").succeeded().lines();
    assertThat(String.join(" ", created))
        .matches("AWS_ACCESS_KEY_ID=FUNE[0-9A-F]{16} AWS_SECRET_ACCESS_KEY=[\\w+/]{40}");
    String id = created.get(0).split("=", 2)[1];
    String secret = created.get(1).split("=", 2)[1];
    assertThat(admin("user key list").succeeded().text())
        .contains("kim", id)
        .doesNotContain(secret);
    assertThat(admin("user key list kim -f json").lines())
        .singleElement()
        .asString()
        .startsWith("{\"user\":\"kim\",\"id\":\"" + id)
        .doesNotContain(secret);

    admin("user key delete kim nonsense --yes").failedWith(ExitCode.USAGE, "16 hexadecimal digits");
    admin("user key delete kim " + id).failedWith(ExitCode.USAGE, "requires --yes");
    assertThat(admin("user key delete kim --dry-run " + id).succeeded().text())
        .contains("would delete access key " + id);
    assertThat(admin("user delete kim --dry-run").succeeded().text())
        .contains("would delete user kim");
    admin("user key delete kim --yes " + id).succeeded();
    admin("user key delete kim --yes " + id)
        .failedWith(ExitCode.NOT_FOUND, "has no access key " + id);
    assertThat(admin("user key list kim -f json").succeeded().text()).isEmpty();
    admin("user delete kim --yes").succeeded();
  }

  @Test
  void aShortPasswordIsRejectedWithoutBeingQuoted() {
    Cli.Result result = admin("user create bo --password-file -", "s3cret");

    result.failedWith(ExitCode.USAGE, "8 to 1024 characters");
    assertThat(result.err()).doesNotContain("s3cret");
  }

  @Test
  void aPasswordIsNotSentWithoutTls() {
    cli.run("user", "create", "bo", "--generate").failedWith(ExitCode.USAGE, "only over TLS");
  }

  @Test
  void aProducerMayWriteItsTransactionalIds() {
    admin("acl add tess --producer --consumer --topic pay.out --transactional-id-prefix pay-")
        .succeeded();

    assertThat(admin("acl list tess --transactional-id pay-1").succeeded().text())
        .contains("write", "transactional-id")
        .doesNotContain("read", "pay.out");
    admin("acl test tess write --transactional-id pay-1").succeeded();
    assertThat(admin("acl test tess write --transactional-id other").exitCode())
        .isEqualTo(ExitCode.NOT_ALLOWED);
    admin("acl remove tess --all").succeeded();
  }

  @Test
  void producersAndConsumersMayDescribeTheirSubjects() {
    admin("acl add sue --producer --topic pay.in --subject-prefix pay-").succeeded();

    assertThat(admin("acl list sue --subject pay-1").succeeded().text())
        .contains("describe", "subject")
        .doesNotContain("write");
    admin("acl test sue describe --subject pay-1").succeeded();
    assertThat(admin("acl test sue write --subject pay-1").exitCode())
        .isEqualTo(ExitCode.NOT_ALLOWED);
    admin("acl add sue -o create --subject s").failedWith(ExitCode.USAGE, "apply to a subject");
    admin("acl remove sue --all").succeeded();
  }

  @Test
  void rulesForMqttTopicsHavePlaceholders() {
    admin("acl add lamp --producer --mqtt-topic d/%u/%c/#").succeeded();

    assertThat(admin("acl list --mqtt-topic d/a/b/c").succeeded().text())
        .contains("write", "mqtt-topic", "d/%u/%c/#");
    assertThat(admin("acl list --mqtt-topic e").succeeded().text()).doesNotContain("lamp");
    admin("acl test lamp write --mqtt-topic d/lamp/l1/+ --mqtt-client-id l1").succeeded();
    for (String denied : List.of("write --mqtt-topic d/lamp/+", "read --mqtt-topic d/lamp/l1")) {
      assertThat(admin("acl test lamp " + denied + " --mqtt-client-id l1").exitCode())
          .isEqualTo(ExitCode.NOT_ALLOWED);
    }
    admin("acl add lamp --consumer --mqtt-topic d/x%u").failedWith(ExitCode.USAGE, "whole levels");
    admin("acl add lamp --consumer --mqtt-topic #/a").failedWith(ExitCode.USAGE, "last level");
    admin("acl remove lamp --producer --mqtt-topic d/%u/%c/#").succeeded();
  }

  @Test
  void onlyEncodingNeedsAccessToTheSubject() {
    String[] wes = {
      "--tls-cert=" + CLUSTER.certificateFile("wes"), "--tls-key=" + CLUSTER.keyFile("wes")
    };
    admin("schema register count - --type json", "{\"type\":\"integer\"}").succeeded();
    admin("topic create counts --schema count").succeeded();
    admin("acl add wes --producer --topic counts").succeeded();

    run("produce counts 1", "", wes).succeeded();
    run("produce counts true", "", wes).failedWith(ExitCode.FAILED, "integer expected");
    admin("topic alter counts --schema-mode framed").succeeded();
    run("produce counts 2", "", wes).failedWith(ExitCode.DENIED, "subject");
    admin("acl add wes --producer --topic counts --subject count").succeeded();
    run("produce counts 3", "", wes).succeeded();
    admin("acl remove wes --all").succeeded();
  }

  @Test
  void aQueueStandsForItsGroupAndItsTopic() {
    assertThat(admin("acl add worker --consumer --queue jobs").succeeded().lines()).hasSize(3);
    admin("acl test worker read --group jobs").succeeded();
    admin("acl test worker read --topic jobs").succeeded();
    assertThat(admin("acl add sender --producer --queue jobs -f json").succeeded().lines())
        .singleElement()
        .asString()
        .contains("write", "topic");
    admin("acl remove worker --consumer --queue jobs").succeeded();
    admin("acl remove sender --producer --queue jobs").succeeded();
  }

  @Test
  void shortcutsBecomeRulesAndTestNamesTheOneThatDecides() {
    String consumer = "cy --consumer --topic-prefix pay. --group billing";
    assertThat(admin("acl add " + consumer).succeeded().text())
        .isEqualTo(
            """
            PRINCIPAL  EFFECT  OPERATION  TYPE   NAME     PATTERN  HOST
            cy         allow   read       topic  pay.     prefix   *
            cy         allow   read       group  billing  literal  *
            """);
    assertThat(admin("acl add " + consumer).succeeded().err()).contains("2 already existed");
    admin("acl add * --deny --operation Read --topic pay.cards --host ::1").succeeded();

    assertThat(admin("acl test cy describe --topic pay.cards").succeeded().text())
        .contains("allowed by this rule", "pay.  prefix");
    Cli.Result denied = admin("acl test cy read --topic pay.cards --host 0::1 -f json");
    assertThat(denied.exitCode()).isEqualTo(ExitCode.NOT_ALLOWED);
    assertThat(denied.text())
        .isEqualTo(
            """
            {"allowed":false,"superUser":false,"enforced":true,"rule":{"principal":"*",\
            "effect":"deny","operation":"read","resourceType":"topic","resourceName":"pay.cards",\
            "pattern":"literal","host":"0:0:0:0:0:0:0:1"},"role":null}
            """);
    assertThat(admin("acl test cy read --topic payments").text()).contains("no rule allows it");
    assertThat(admin("acl test admin alter --cluster").succeeded().text()).contains("super-user");
    assertThat(admin("acl list cy --topic pay.cards -f json").lines()).hasSize(2);
    assertThat(admin("acl list cy --topic pay.cash -f json").lines()).hasSize(1);

    admin("acl remove * --operation read --topic pay.cards --host ::1")
        .failedWith(ExitCode.NOT_FOUND, "no access rule matches");
    assertThat(admin("acl remove cy --all --dry-run").err()).contains("would remove 2");
    assertThat(admin("acl remove " + consumer).err()).contains("removed 2");
    assertThat(admin("acl remove --all --topic pay.cards").err()).contains("removed 1");
  }

  @Test
  void aRoleGetsRulesAndMembersAndTestNamesIt() {
    assertThat(
            admin("role create clerks --user rita --token-group staff:finance").succeeded().text())
        .isEqualTo("created role clerks\n");
    admin("role create clerks").failedWith(ExitCode.CONFLICT, "role clerks already exists");
    admin("role create a/b").failedWith(ExitCode.USAGE, "a role name must have");
    admin("role add-member absent --user rita").failedWith(ExitCode.NOT_FOUND, "role absent");
    admin("role add-member clerks").failedWith(ExitCode.USAGE, "missing --user");
    String rules = "clerks --consumer --topic-prefix bills.";
    admin("role add-rule " + rules).succeeded();
    assertThat(admin("role add-member clerks --user rita --user sam").succeeded().err())
        .contains("added 1 member; 1 already existed");

    assertThat(admin("role describe clerks").succeeded().text())
        .isEqualTo(
            """
            ROLE    KIND         MEMBER
            clerks  user         rita
            clerks  user         sam
            clerks  token-group  staff:finance

            ROLE    EFFECT  OPERATION  TYPE   NAME    PATTERN  HOST
            clerks  allow   read       topic  bills.  prefix   *
            """);
    assertThat(admin("role list --token-group staff:finance -f json").succeeded().text())
        .isEqualTo(
            """
            {"name":"clerks","users":["rita","sam"],"tokenGroups":["staff:finance"],"rules":[\
            {"effect":"allow","operation":"read","resourceType":"topic","resourceName":"bills.",\
            "pattern":"prefix","host":"*"}]}
            """);
    assertThat(admin("role list --user staff:finance -f json").succeeded().text()).isEmpty();
    assertThat(admin("acl list --topic bills.eu -f json").text()).doesNotContain("bills.");
    assertThat(admin("acl test sam read --topic bills.eu").succeeded().text())
        .startsWith("allowed by this rule of role clerks:");
    assertThat(
            admin("acl test tim read --topic bills.eu --token-group staff:finance -f json").text())
        .contains("\"allowed\":true", "\"principal\":\"tim\"", "\"role\":\"clerks\"");
    admin("acl add staff:finance --consumer --topic bills.eu")
        .failedWith(ExitCode.USAGE, "staff:finance is not a user");

    admin("user create sam --generate").succeeded();
    admin("user delete sam --yes").succeeded();
    admin("role remove-member clerks --user sam").failedWith(ExitCode.NOT_FOUND, "no such member");
    assertThat(admin("role remove-rule " + rules).succeeded().err()).contains("removed 1");
    admin("role remove-rule " + rules).failedWith(ExitCode.NOT_FOUND, "no such access rule");
    assertThat(admin("role delete clerks --dry-run").succeeded().text())
        .contains("would delete role clerks");
    admin("role delete clerks --yes").succeeded();
    admin("role describe clerks").failedWith(ExitCode.NOT_FOUND, "role clerks does not exist");
  }

  @Test
  void aTokenGroupWithoutAPrefixIsRejected() {
    for (String command : List.of("role create sellers", "acl test admin alter --cluster")) {
      admin(command + " --token-group sales --token-group staff:legal")
          .failedWith(ExitCode.USAGE, "token group sales lacks an issuer's prefix");
    }
    admin("role describe sellers").failedWith(ExitCode.NOT_FOUND, "sellers");
  }

  @Test
  void aCopyGetsNoNewReaderUnlessThatIsAllowed() {
    admin("topic create salaries").succeeded();
    admin("topic create trial-into").succeeded();
    admin("acl add intern --consumer --topic-prefix trial-").succeeded();

    admin("queue create declared-copy --vhost /").succeeded();
    admin("replay salaries --into declared-copy")
        .failedWith(ExitCode.CONFLICT, "permission on its virtual host");
    for (String copy :
        List.of("topic fork salaries trial-fork", "replay salaries --into trial-into")) {
      admin(copy).failedWith(ExitCode.CONFLICT, "intern could read topic trial-");
      admin(copy + " --allow-new-readers").succeeded();
    }
  }

  @Test
  void aCopyKeepsTheDenialOfARole() {
    admin("topic create wages").succeeded();
    admin("topic create wages-open").succeeded();
    admin("role create temps --token-group staff:agency").succeeded();
    admin("role add-rule temps --deny --consumer --topic wages").succeeded();
    admin("role add-rule temps --consumer --topic-prefix wages").succeeded();

    admin("replay wages --into wages-open").failedWith(ExitCode.CONFLICT, "denied to role temps");
    admin("topic fork wages wages-fork").succeeded();
    assertThat(admin("acl test tim read --topic wages-fork --token-group staff:agency").text())
        .startsWith("denied by this rule of role temps:");
  }

  @Test
  void quotasChangeLimitByLimit() {
    admin("quota set di --produce 10MiB --connections 50").succeeded();
    admin("quota set di --fetch 2KiB").succeeded();
    admin("quota set * --connections 900").succeeded();
    admin("quota remove di --connections").succeeded();

    assertThat(admin("quota list").text())
        .isEqualTo(
            """
            PRINCIPAL  PRODUCE/S  FETCH/S  CONNECTIONS
            *                  -        -          900
            di          10.0 MiB  2.0 KiB            -
            """);
    admin("quota remove di").succeeded();
    admin("quota remove di").failedWith(ExitCode.NOT_FOUND, "no quota");
    assertThat(admin("quota list -f json").lines())
        .containsExactly(
            "{\"principal\":\"*\",\"produceBytesPerSecond\":null,\"fetchBytesPerSecond\":null,\"connections\":900}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          user create anonymous --generate                       | reserved
          user create ed --generate --password-file -            | not both
          user create ed --password-file -                       | is empty
          acl add ed --topic t                                   | missing --producer
          acl add ed --producer                                  | missing --topic
          acl add ed --producer --group g                        | requires --topic
          acl add ed --producer --topic t --group g              | no operation on a group
          acl add ed --operation write --cluster                 | does not apply to a cluster
          acl add ed --operation eat --topic t                   | 'eat' is not one of
          acl add User:ed --producer --topic t                   | without Kafka's prefix
          acl add ed --consumer --group-prefix app*              | use a prefix without
          acl add ed --producer --topic t --host 10.0.0.0/8      | one IP address
          acl add ed --producer --topic t --host 10.1            | one IP address
          acl add ed --producer --topic t --host localhost       | one IP address
          acl remove --all                                       | requires a principal or a resource
          acl remove ed --topic t                                | --operation or --all
          acl test ed read                                       | exactly one of
          acl test ed all --topic t                              | one operation at a time
          quota set ed                                           | missing --produce
          quota set ed --connections 0                           | must be at least 1
          """)
  void invalidInputIsRejected(String command, String message) {
    admin(command).failedWith(ExitCode.USAGE, message);
  }

  @Test
  void oneInvalidRuleKeepsTheOthersFromBeingAdded() {
    admin("acl add ed --producer --topic t --topic orders*")
        .failedWith(ExitCode.USAGE, "use a prefix without");

    assertThat(admin("acl list").succeeded().text()).doesNotContain("\ned ");
  }

  @Test
  void aQueryNeedsReadOnEachTopicAndDescribeOnItsSubject() {
    String password = admin("user create quinn --generate").succeeded().text();
    admin("schema register amount - --type avro", "\"long\"").succeeded();
    for (String topic : List.of("granted", "withheld")) {
      admin("topic create " + topic + " --schema amount").succeeded();
      admin("produce " + topic + " 7").succeeded();
    }
    admin("acl add quinn --consumer --topic granted").succeeded();
    admin("acl add quinn --producer --topic withheld").succeeded();
    String[] login = {"--auth-user=quinn", "--auth-password-file=-"};

    run("sql from\tgranted", password, login).failedWith(ExitCode.DENIED, "subject amount");
    admin("acl add quinn --consumer --topic granted --subject amount").succeeded();
    assertThat(run("sql select\tjson\tfrom\tgranted -f csv", password, login).succeeded().lines())
        .containsExactly("json", "7");
    run("sql select\tcount(*)\tfrom\tgranted,withheld", password, login)
        .failedWith(ExitCode.DENIED, "withheld");
  }

  private Cli.Result admin(String command) {
    return admin(command, "");
  }

  private Cli.Result admin(String command, String input) {
    return run(
        command,
        input,
        "--tls-cert=" + CLUSTER.certificateFile("admin"),
        "--tls-key=" + CLUSTER.keyFile("admin"));
  }

  private Cli.Result logIn(String user, String password) {
    return run("topic list", password, "--auth-user=" + user, "--auth-password-file=-");
  }

  private Cli.Result run(String command, String input, String... credentials) {
    List<String> args = new ArrayList<>(List.of(command.split(" ")));
    args.addAll(List.of("--tls-ca=" + CLUSTER.caFile(), "--timeout=60s"));
    args.addAll(List.of(credentials));
    return cli.runWithInput(input.getBytes(UTF_8), args.toArray(String[]::new));
  }
}
