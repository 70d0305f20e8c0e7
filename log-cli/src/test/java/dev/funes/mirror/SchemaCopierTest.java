package dev.funes.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Compatibility;
import dev.funes.client.Schema;
import dev.funes.client.SchemaType;
import dev.funes.client.TopicSettings;
import dev.funes.record.EncodedPart;
import dev.funes.record.SchemaHeader;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Copies what only Confluent's registry serves. It is in this module because it needs a node. */
@Tag("cluster")
class SchemaCopierTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http");

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String INT = "\"int\"";

  private final List<String> subjects = new CopyOnWriteArrayList<>();
  private final Map<String, Object> pages =
      new ConcurrentHashMap<>(Map.of("/subjects?deleted=true", subjects));
  private SubjectSelection selection = SubjectSelection.ALL;
  private HttpServer server;
  private Admin admin;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::respond);
    server.start();
    admin = Admin.open(ClientConfig.builder().servers(CLUSTER.addresses()).build());
  }

  @AfterEach
  void stop() {
    admin.close();
    server.stop(0);
  }

  @Test
  void aCheckNamesEachDifferenceAndChangesNothing() {
    add("plain", 100, "{\r\n\"type\": \"int\"}");
    assertThat(check()).singleElement().asString().startsWith("plain: version 1 is missing");
    assertThat(admin.schemas().list(true)).noneMatch(each -> each.name().equals("plain"));
    assertThat(copy()).isEmpty();

    pages.put("/config/plain", Map.of("compatibilityLevel", "NONE"));
    assertThat(check()).singleElement().asString().contains("BACKWARD instead of NONE");
    assertThat(copy()).isEmpty();
    assertThat(admin.schemas().compatibility("plain")).isEqualTo(Compatibility.NONE);

    softDelete("plain");
    assertThat(check()).singleElement().asString().contains("deleted only in the source");
    assertThat(copy()).isEmpty();

    admin.schemas().register("plain", Schema.of(SchemaType.AVRO, "\"long\""));
    assertThat(check()).singleElement().asString().contains("version 2 exists only here");
    add("plain", 100, "\"string\"");
    assertThat(copy()).singleElement().asString().contains("another schema has the id 100");
  }

  @Test
  void aCopyKeepsTheLegacySemanticsAndReportsThemToTheNextCopier() {
    add("blobs-value", 9_000, "\"bytes\"").putPOJO("legacySemantics", List.of("subject", "schema"));
    assertThat(copy()).isEmpty();

    URI url = URI.create("http://" + CLUSTER.address("http", 1));
    try (var copied = new RegistrySource(url, Map.of(), Duration.ofMinutes(1), selection, 100)) {
      assertThat(List.of("subject", "schema")).allMatch(copied.version("blobs-value", 1)::isLegacy);
    }
  }

  @Test
  void aCopyKeepsItsGuidEvenIfItWasMadeWithoutOne() {
    String guid = "0f8fad5b-d9cb-469f-a165-70867728950e";
    ObjectNode version = add("headers", 600, INT);
    assertThat(copy()).isEmpty();
    String derived = admin.schemas().get(600).guid();
    assertThat(derived).as("records store it").isEqualTo("00000258-3adb-3db1-8f96-e13cd441ef68");

    version.put("guid", guid);
    assertThat(check()).singleElement().asString().contains("another GUID");
    assertThat(copy()).isEmpty();
    admin.createTopic("copied", 1, TopicSettings.DEFAULTS);
    for (String each : List.of(guid, derived)) {
      var part =
          new EncodedPart(new byte[] {14}, SchemaHeader.encode(UUID.fromString(each), new byte[0]));
      assertThat(
              admin
                  .schemas()
                  .decodeParts("copied", SchemaHeader.VALUE, List.of(part))
                  .getFirst()
                  .value())
          .asString(UTF_8)
          .isEqualTo("7");
    }

    add("thief", 610, "\"string\"").put("guid", guid);
    try (RegistrySource source = open()) {
      assertThat(
              differences(new SchemaCopier(source, admin.schemas(), new Notices(_ -> {})).copy()))
          .singleElement()
          .asString()
          .contains("another schema has the GUID");
    }
  }

  @Test
  void anExcludedSubjectDoesNotHideAnother() {
    add(":.staging:x", 200, INT);
    add(":.staging:y", 200, INT);
    select(".*", Set.of(":.staging:x"), Set.of());

    assertThat(copy()).singleElement().asString().startsWith(":.staging:y").contains("contexts");
  }

  @Test
  void aSelectedSubjectBringsItsReferencesEvenIfTheyAreDeleted() {
    add("a-list", 310, "{\"type\":\"array\",\"items\":\"my-db.Id\"}")
        .putPOJO("references", List.of(Map.of("name", "my-db.Id", "subject", "id", "version", 1)));
    add("id", 300, "{\"type\":\"fixed\",\"name\":\"my-db.Id\",\"size\":4}");
    add(":.other:x", 1, INT);
    softDelete("a-list");
    softDelete("id");
    select("a-.*", Set.of(), Set.of());

    assertThat(copy()).isEmpty();
    assertThat(admin.schemas().describe("id", true).versions().getFirst().deleted()).isTrue();

    select("typo", Set.of(), Set.of());
    assertThatThrownBy(this::check).hasMessageContaining("--subjects");
  }

  @Test
  void aContractThatIsLostMustBeAccepted() {
    var rules = Map.of("domainRules", List.of(Map.of("name", "pii", "type", "ENCRYPT")));
    add("secret", 400, INT).putPOJO("ruleSet", rules);
    pages.put("/config/secret", Map.of("compatibilityGroup", "major", "defaultMetadata", Map.of()));
    pages.put("/config", Map.of("defaultRuleSet", rules, "normalize", true));

    assertThat(copy())
        .containsExactly(
            "*: Funes cannot keep defaultRuleSet; --ignore-contract accepts that",
            "secret: Funes cannot keep compatibilityGroup, the keys of its ENCRYPT rule; --ignore-contract accepts that");

    select(".*", Set.of(), Set.of("*", "secret"));
    assertThat(check()).isEmpty();
    assertThat(admin.schemas().get(400).ruleSet()).contains("ENCRYPT");
  }

  @Test
  void laterPassesFindNewSubjectsAndChanges() {
    add("early", 500, INT);
    try (RegistrySource source = open()) {
      var copier = new SchemaCopier(source, admin.schemas(), new Notices(_ -> {}));
      copier.copy();
      add("late", 510, INT);
      softDelete("early");

      assertThat(copier.copy()).map(CheckedItem::name).containsExactly("*", "early", "late");
    }
    assertThat(check()).isEmpty();
  }

  /** Returns the differences, which a check must find too. */
  private List<String> copy() {
    try (RegistrySource source = open()) {
      var found =
          differences(new SchemaCopier(source, admin.schemas(), new Notices(_ -> {})).copy());
      assertThat(found).isEqualTo(check());
      return found;
    }
  }

  private List<String> check() {
    try (RegistrySource source = open()) {
      return differences(SchemaCopier.check(source, admin.schemas()));
    }
  }

  private static List<String> differences(List<CheckedItem> items) {
    return items.stream()
        .filter(CheckedItem::differs)
        .map(each -> each.name() + ": " + each.detail())
        .toList();
  }

  private void select(String pattern, Set<String> excluded, Set<String> ignoredContracts) {
    selection = new SubjectSelection(Pattern.compile(pattern), excluded, ignoredContracts);
  }

  private RegistrySource open() {
    URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    return new RegistrySource(url, Map.of(), Duration.ofSeconds(30), selection, 1_000);
  }

  private ObjectNode add(String subject, int id, String schema) {
    ObjectNode version = JSON.createObjectNode().put("id", id).put("schema", schema);
    subjects.add(subject);
    pages.put("/subjects/" + subject + "/versions?deleted=true", List.of(1));
    pages.put("/subjects/" + subject + "/versions?deleted=false", List.of(1));
    pages.put("/subjects/" + subject + "/versions/1?deleted=true&semantics=true", version);
    return version;
  }

  private void softDelete(String subject) {
    pages.remove("/subjects/" + subject + "/versions?deleted=false");
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      Object page = pages.get(exchange.getRequestURI().getSchemeSpecificPart());
      byte[] body = JSON.writeValueAsBytes(page);
      exchange.sendResponseHeaders(page == null ? 404 : 200, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
