package dev.funes.http.management;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.DefinitionsPlan;
import dev.funes.http.TestHttp;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Definitions files with bindings that differ only in the types of their arguments. */
@Tag("cluster")
class TypedBindingFilesTest {
  @RegisterExtension static final ProvisionedBroker BROKER = new ProvisionedBroker();

  private Admin admin;

  @BeforeEach
  void declare() {
    ProvisionedBroker.onlyFunes();
    admin = TestHttp.admin(BROKER.cluster());
    BROKER.root().expect("201 PUT vhosts/@v {}");
    BROKER.root().expect("201 PUT exchanges/@v/h {'type':'headers','durable':true}");
    BROKER.root().expect("201 PUT queues/@v/q {'durable':true}");
  }

  @AfterEach
  void close() {
    if (admin != null) {
      admin.close();
    }
  }

  @Test
  void bothExportsRestoreEveryType() {
    apply(file("1", "'1'"), false);
    assertThat(boundValues()).containsExactlyInAnyOrder("1", "\"1\"");

    for (String export :
        List.of(admin.definitions().export().yaml(), BROKER.root().get("definitions").toString())) {
      assertThat(apply(export, false)).noneMatch(change -> change.kind().equals("binding"));
      apply("bindings: []", true);
      assertThat(boundValues()).isEmpty();

      apply(export, false);
      assertThat(boundValues()).containsExactlyInAnyOrder("1", "\"1\"");
    }
  }

  @Test
  void anotherTypeIsAddedAndOnlyPruningRemovesTheFormer() {
    apply(file("1"), false);

    assertThat(apply(file("'1'"), false)).hasSize(1);
    assertThat(boundValues()).containsExactlyInAnyOrder("1", "\"1\"");
    assertThat(apply(file("'1'"), false)).isEmpty();
    assertThat(apply(file("1").replace("true", "false"), true)).isEmpty();

    apply(file("'1'"), true);
    assertThat(boundValues()).containsExactly("\"1\"");
  }

  private static String file(String... values) {
    StringBuilder file = new StringBuilder("bindings:\n");
    for (String value : values) {
      file.append(
          "  - {vhost: %s, exchange: h, queue: q, typed: true, arguments: {n: %s}}\n"
              .formatted(BROKER.named("@v"), value));
    }
    return file.toString();
  }

  private List<DefinitionsPlan.Change> apply(String file, boolean prune) {
    DefinitionsPlan plan = admin.definitions().plan("file", file.getBytes(UTF_8), prune);
    admin.definitions().apply(plan);
    return plan.changes();
  }

  private static List<String> boundValues() {
    return BROKER.root().get("bindings/@v/e/h/q/q").findValues("n").stream()
        .map(Object::toString)
        .toList();
  }
}
