package dev.funes.broker.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.schema.StoredSemantics;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.Semantics;
import dev.funes.proto.v1.StoredSchema;
import dev.funes.replication.metadata.OfflineCatalog;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DatedSemanticsTest {
  private static final ClusterView VIEW =
      ClusterView.empty(
          Placement.of("test", List.of(new NodeEndpoint(new NodeId(1), "127.0.0.1", 1, 2))));
  private static final CatalogKey BOUNDARY = CatalogKind.SEMANTICS.key("boundary");

  private Catalog catalog = Catalog.EMPTY;

  @ParameterizedTest
  @CsvSource({
    "key.endsWith('-eu'), SEMANTICS_LEGACY",
    "json.id == 1, SEMANTICS_LEGACY",
    "search_text.contains('a'), SEMANTICS_LEGACY",
    "partition == 0, SEMANTICS_UNSPECIFIED",
    "'', SEMANTICS_UNSPECIFIED"
  })
  void anOldFilterIsFlaggedIfAnySubjectCouldChangeIt(String filter, Semantics expected)
      throws IOException {
    Queue before = putQueue("old", filter, Semantics.SEMANTICS_UNSPECIFIED);
    putBoundary(9);
    Queue later = putQueue("later", filter, Semantics.SEMANTICS_UNSPECIFIED);

    migrate();

    Queue.Builder after = queue("old").toBuilder();
    assertThat(after.getSettings().getFilterSemantics()).isEqualTo(expected);
    after.getSettingsBuilder().clearFilterSemantics();
    assertThat(after.build()).isEqualTo(before);
    assertThat(queue("later")).isEqualTo(later);
  }

  @Test
  void oldSubjectsAndBytesSchemasAreFlaggedUntilTheyAreDeleted() {
    CatalogKey subject = putSubject("any-name");
    putSchema(1, SchemaType.SCHEMA_TYPE_AVRO, "{\"type\":\"bytes\"}");
    putSchema(2, SchemaType.SCHEMA_TYPE_AVRO, "\"string\"");
    putSchema(3, SchemaType.SCHEMA_TYPE_PROTOBUF, "message bytes {}");
    putBoundary(0);
    putSubject("later-key");
    putSchema(4, SchemaType.SCHEMA_TYPE_AVRO, "\"bytes\"");

    migrate();

    assertThat(IntStream.rangeClosed(1, 4).filter(semantics()::isLegacySchema)).containsExactly(1);
    assertThat(semantics().isLegacySubject("any-name")).isTrue();
    assertThat(semantics().isLegacySubject("later-key")).isFalse();
    apply(CatalogChange.NONE.delete(subject, CatalogChange.ANY));
    putSubject("any-name");
    assertThat(semantics().isLegacySubject("any-name")).isFalse();
  }

  @Test
  void aChoiceOverridesTheAge() throws IOException {
    Queue chosen = putQueue("q", "key == 'a'", Semantics.SEMANTICS_CURRENT);
    CatalogKey subject = putSubject("orders-key");
    putBoundary(9);
    apply(
        new CatalogChange(
            List.of(
                StoredSemantics.flag(subject, CatalogChange.ANY, Semantics.SEMANTICS_CURRENT))));

    migrate();

    assertThat(queue("q")).isEqualTo(chosen);
    assertThat(semantics().isLegacySubject("orders-key")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 12})
  void objectsThatHaveHadTheCurrentSemanticsKeepThem(int level) throws IOException {
    Queue before = putQueue("q", "key == 'a'", Semantics.SEMANTICS_UNSPECIFIED);
    putSubject("orders-key");
    putBoundary(level);

    migrate();

    assertThat(queue("q")).isEqualTo(before);
    assertThat(catalog.scan(CatalogKind.SEMANTICS, "")).isEmpty();
  }

  @Test
  void theBoundaryStaysUntilTheLastOfManyBoundedChangesIsApplied() {
    IntStream.range(0, 3_000).forEach(i -> putSubject("s" + i));
    putBoundary(5);

    List<CatalogChange> changes = DatedSemantics.plan(catalog);
    assertThat(changes).allMatch(each -> each.steps().size() <= 400);
    changes.stream().skip(1).forEach(this::apply);
    assertThat(catalog.get(BOUNDARY)).isNotNull();
    assertThat(DatedSemantics.plan(catalog)).hasSize(1);

    migrate();
    assertThat(IntStream.range(0, 3_000)).allMatch(i -> semantics().isLegacySubject("s" + i));
  }

  @Test
  void aLateChangeDoesNotFlagWhatHasReplacedAnOldObject() {
    CatalogKey subject = putSubject("orders-key");
    putQueue("q", "key == 'a'", Semantics.SEMANTICS_UNSPECIFIED);
    putBoundary(9);
    List<CatalogChange> late = DatedSemantics.plan(catalog);

    apply(CatalogChange.NONE.delete(subject, CatalogChange.ANY));
    putSubject("orders-key");
    putQueue("q", "key == 'b'", Semantics.SEMANTICS_CURRENT);

    assertThat(late)
        .hasSize(2)
        .allSatisfy(each -> assertThatThrownBy(() -> apply(each)).hasMessageContaining("Conflict"));
  }

  private void migrate() {
    DatedSemantics.plan(catalog).forEach(this::apply);
    DatedSemantics.plan(catalog).forEach(this::apply);
    assertThat(catalog.get(BOUNDARY)).isNull();
    assertThat(DatedSemantics.plan(catalog)).isEmpty();
  }

  private StoredSemantics semantics() {
    return new StoredSemantics(catalog);
  }

  private Queue queue(String name) throws IOException {
    return Queue.parseFrom(Objects.requireNonNull(catalog.get(CatalogKind.QUEUE, name)).value());
  }

  private Queue putQueue(String name, String filter, Semantics chosen) {
    Queue.Builder queue = Queue.newBuilder().setTopic("orders").putAttributes("a", "b");
    queue.getSettingsBuilder().setFilter(filter);
    if (chosen != Semantics.SEMANTICS_UNSPECIFIED) {
      queue.getSettingsBuilder().setFilterSemantics(chosen);
    }
    put(CatalogKind.QUEUE.key(name), queue.build().toByteArray());
    return queue.build();
  }

  private CatalogKey putSubject(String name) {
    CatalogKey key = CatalogKind.SCHEMA.key("subject/" + name);
    put(key, new byte[0]);
    return key;
  }

  private void putSchema(int id, SchemaType type, String text) {
    StoredSchema.Builder stored = StoredSchema.newBuilder();
    stored.getSchemaBuilder().setType(type);
    put(CatalogKind.SCHEMA.key("id/" + id), stored.build().toByteArray());
    put(CatalogKind.SCHEMA.key("text/" + id), text.getBytes(UTF_8));
  }

  private void putBoundary(int earlierLevel) {
    put(BOUNDARY, new byte[] {(byte) earlierLevel});
  }

  private void put(CatalogKey key, byte[] value) {
    apply(CatalogChange.NONE.put(key, CatalogChange.ANY, value));
  }

  private void apply(CatalogChange change) {
    catalog = OfflineCatalog.changed(VIEW, catalog, change);
  }
}
