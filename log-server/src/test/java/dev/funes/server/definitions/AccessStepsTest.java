package dev.funes.server.definitions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.RequestContext;
import dev.funes.security.Grantee;
import dev.funes.security.Operation;
import dev.funes.security.Principal;
import dev.funes.security.Resource;
import dev.funes.server.NodeInternals;
import dev.funes.server.config.DocumentFile;
import dev.funes.server.testing.FunesCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Applies files step by step, and checks a user's access after each step. */
@Tag("cluster")
final class AccessStepsTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private final Broker broker = NodeInternals.broker(CLUSTER.node(1));
  private List<String> notes = List.of();

  /** Each word allows or denies ann one topic, by a rule of her own or by the named role. */
  @ParameterizedTest
  @CsvSource({
    "'', allow deny",
    "'', allow z:deny",
    "'', a:allow deny",
    "'', a:allow z:deny",
    "allow deny, allow z:deny",
    "allow a:deny, allow deny",
    "allow a:deny, allow z:deny",
    "allow z:deny, allow a:deny",
    "allow deny, ''",
    "allow a:deny, ''",
    "z:allow deny, ''",
    "z:allow a:deny, ''"
  })
  void noStepAllowsWhatNeitherFileAllows(String before, String after) {
    var _ = apply(before);

    assertThat(apply(after)).containsExactly(false, false);
  }

  @ParameterizedTest
  @CsvSource({"allow deny, a:allow", "allow a:deny, z:allow"})
  void aDenialIsRemovedLast(String before, String after) {
    var _ = apply(before);

    assertThat(apply(after)).containsExactly(false, false, true);
  }

  @Test
  void twoRolesSwapTheirDenials() {
    String file =
        """
        access-rules: [{principal: ann, topic: t, allow: read}]
        roles:
        - {name: a, users: %s, rules: [{topic: t, deny: read}]}
        - {name: z, users: %s, rules: [{topic: t, deny: read}]}
        """;
    var _ = applyFile(file.formatted("ann", "bob"));

    assertThat(applyFile(file.formatted("bob", "ann"))).containsOnly(false);
    assertThat(applyFile(file.formatted("ann", "bob"))).containsOnly(false);
    assertThat(applyFile(file.formatted("ann", "bob"))).isEmpty();
  }

  @Test
  void aUserJoinsTwoRolesThatDenyWhatTheOtherAllows() {
    String file =
        """
        access-rules: []
        roles:
        - {name: a, users: %1$s, rules: [{topic: t, allow: read}, {topic: u, deny: read}]}
        - {name: z, users: %1$s, rules: [{topic: u, allow: read}, {topic: t, deny: read}]}
        """;
    var _ = applyFile(file.formatted("[bob]"));

    assertThat(applyFile(file.formatted("[ann, bob]"))).containsOnly(false);
    assertThat(notes).singleElement().asString().startsWith("role a: some access");
    assertThat(applyFile(file.formatted("[ann, bob]"))).isEmpty();
  }

  @Test
  void aFileIsRejectedIfTheStateBetweenWouldExceedTheLimitOfARole() {
    String file =
        """
        access-rules: []
        roles:
        - {name: a, users: %s, rules: [{topic: t, deny: read}]}
        - {name: z, users: %s, rules: [{topic: t, deny: read}]}
        """;
    List<String> some = IntStream.range(0, 501).mapToObj(i -> "a" + i).toList();
    List<String> others = IntStream.range(0, 501).mapToObj(i -> "z" + i).toList();
    var _ = applyFile(file.formatted(some, others));

    assertThatThrownBy(() -> applyFile(file.formatted(others, some)))
        .hasMessageContaining("role a: ")
        .hasMessageContaining("more than 1000 members or 1000 rules");
    assertThat(applyFile(file.formatted(some, others))).isEmpty();
  }

  private List<Boolean> apply(String words) {
    return applyFile(file(words));
  }

  /** Returns whether ann may read after each step. */
  private List<Boolean> applyFile(String file) {
    List<Boolean> decisions = new ArrayList<>();
    try (BrokerConnection connection = broker.connect("grpc", "127.0.0.1")) {
      RequestContext context = RequestContext.ofClient(Principal.ANONYMOUS, connection);
      Plan plan = new Plan("file", true);
      new Sections(ClusterAccess.open(broker, Optional.empty(), context), plan)
          .plan(DocumentFile.parse(Path.of(""), file.getBytes(UTF_8)), true);
      notes = plan.response().getNotesList();
      plan.run(() -> false, () -> decisions.add(mayRead()));
    }
    return decisions;
  }

  private boolean mayRead() {
    return broker
        .view()
        .security()
        .rulesOf(Grantee.of("ann", List.of()))
        .decide("127.0.0.1", Operation.READ, Resource.topic("t"))
        .allowed();
  }

  private static String file(String words) {
    List<String> rules = new ArrayList<>();
    List<String> roles = new ArrayList<>();
    for (String word : words.split(" ", -1)) {
      String[] parts = word.split(":", -1);
      if (parts.length == 2) {
        roles.add(
            "{name: %s, users: ann, rules: [{topic: t, %s: read}]}".formatted(parts[0], parts[1]));
      } else if (!word.isEmpty()) {
        rules.add("{principal: ann, topic: t, %s: read}".formatted(word));
      }
    }
    return "{access-rules: %s, roles: %s}".formatted(rules, roles);
  }
}
