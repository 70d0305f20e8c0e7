package dev.funes.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.proto.v1.ImportSchemaRequest;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.RegisterSchemaResponse;
import dev.funes.proto.v1.RegistryMode;
import dev.funes.proto.v1.Schema;
import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.SkipSchemaIdsRequest;
import dev.funes.proto.v1.SubjectVersion;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Registrations and imports, also next to stored schemas without a digest. */
class SchemaRegistrationsTest {
  private static final String OUTLINE = "syntax = \"proto3\";\nmessage M {\n  bytes a = 1;\n}\n";

  private final ParsedSchemas schemas = new ParsedSchemas();
  private RegistrySnapshot registry = new RegistrySnapshot(Catalog.EMPTY);

  @Test
  void anOldSchemaKeepsItsIdAndOtherOptionsGetAnother() throws Exception {
    storeWithoutDigest(scale(2));

    assertThat(register("old", scale(2))).isOne();
    assertThat(register("a", descriptor(scale(2)))).isOne();
    assertThat(register("b", scale(4))).isEqualTo(2);
    assertThat(register("c", proto(OUTLINE))).isEqualTo(3);
    assertThat(register("d", descriptor(scale(4)))).isEqualTo(2);
    var matcher =
        new SchemaMatcher(SchemaCandidate.of(scale(6), registry, schemas), registry, schemas);
    assertThat(matcher.lookUp(registry.subject("old").list(false)))
        .map(SubjectVersion::getId)
        .contains(1);
    assertThat(matcher.lookUp(registry.subject("b").list(false))).isEmpty();
  }

  @Test
  void skippedIdsAreNotAssignedAndEndAtTheLimit() {
    assertThat(register("a", scale(2))).isOne();
    registry = new RegistrySnapshot(SchemaIds.skip(registry.catalog(), 10));
    assertThat(register("b", scale(4))).isEqualTo(12);

    registry = new RegistrySnapshot(SchemaIds.skip(registry.catalog(), Integer.MAX_VALUE));
    assertThat(register("c", scale(2))).isOne();
    assertThatThrownBy(() -> register("d", scale(6))).hasMessageContaining("up to 2147483647");
    for (int count : List.of(0, SchemaIds.SKIPPED_MAX + 1)) {
      var request = SkipSchemaIdsRequest.newBuilder().setCount(count).build();
      assertThatThrownBy(() -> SchemaIds.skip(request, registry))
          .hasMessageContaining("count must be from 1 to 20000000");
    }
  }

  @Test
  void aDescriptorThatLostItsOptionsKeepsItsIdInItsSubject() throws Exception {
    storeWithoutDigest(proto(OUTLINE));

    assertThat(register("old", descriptor(scale(2)))).isOne();
    assertThat(register("other", descriptor(scale(2)))).isEqualTo(2);
    assertThat(register("old", scale(2))).isEqualTo(2);
    assertThat(register("old", descriptor(scale(2)))).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"next, my-db", "next-row, next-row"})
  void anInvalidAvroNameCanBeImportedAndThenKept(String field, String reported) {
    String text =
        "{'type':'record','name':'Row','namespace':'my-db.public','fields':[{'name':'"
            + field
            + "','type':['null','Row']}%s]}";
    Schema first = avro(text.formatted(""));
    assertThatThrownBy(() -> register("rows", first)).hasMessageContaining(reported);

    assertThat(importAs("rows", 7, first)).isEqualTo(7);
    assertThat(register("rows", first)).isEqualTo(7);
    assertThat(schemas.get(registry, 7).decode(ByteBuffer.allocate(1)))
        .hasToString("{" + field + "=null}");
    assertThat(register("rows", avro(text.formatted(",{'name':'n','type':'int','default':0}"))))
        .isEqualTo(8);
    assertThatThrownBy(() ->
            register("rows", avro(text.formatted(",{'name':'n','type':'int','default':'x'}"))))
        .hasMessageContaining("default");
  }

  @Test
  void aSchemaKeepsTheProtobufIndexesThatItWasStoredWith() {
    String text =
        "syntax = 'proto3'; message M { repeated TagsEntry tags = 1; message TagsEntry { option map_entry = true; string key = 1; string value = 2; } message A {} }";
    int earlier = register("a", proto(text));
    put(
        RegistrySnapshot.key("id", earlier),
        registry.stored(earlier).toBuilder().clearCountsMapEntries().build().toByteArray());
    int later = register("b", proto(text + " message N {}"));

    assertThat(schemas.get(registry, earlier).message("M.A").messageIndexes())
        .containsExactly(0, 0);
    assertThat(schemas.get(registry, later).message("M.A").messageIndexes()).containsExactly(0, 1);
  }

  private void storeWithoutDigest(Schema schema) throws Exception {
    int id = register("old", schema);
    put(
        RegistrySnapshot.key("id", id),
        registry.stored(id).toBuilder().clearDigest().build().toByteArray());
    byte[] fingerprint =
        MessageDigest.getInstance("SHA-256").digest(("PROTOBUF\n\n\n" + OUTLINE).getBytes(UTF_8));
    assertThat(
            registry
                .catalog()
                .get(RegistrySnapshot.key("hash", HexFormat.of().formatHex(fingerprint))))
        .isNotNull();
  }

  private int register(String subject, Schema schema) {
    return commit(
        new SchemaRegistrations(registry, schemas)
            .register(
                RegisterSchemaRequest.newBuilder().setSubject(subject).setSchema(schema).build()));
  }

  private int importAs(String subject, int id, Schema schema) {
    var root = registry.root().toBuilder();
    put(
        RegistrySnapshot.ROOT,
        root.setMode(RegistryMode.REGISTRY_MODE_IMPORT).build().toByteArray());
    try {
      return commit(
          new SchemaRegistrations(registry, schemas)
              .importSchema(
                  ImportSchemaRequest.newBuilder()
                      .setSubject(subject)
                      .setId(id)
                      .setSchema(schema)
                      .build()));
    } finally {
      put(RegistrySnapshot.ROOT, registry.root().toBuilder().clearMode().build().toByteArray());
    }
  }

  private static Schema avro(String text) {
    return Schema.newBuilder()
        .setType(SchemaType.SCHEMA_TYPE_AVRO)
        .setText(text.replace('\'', '"'))
        .build();
  }

  private int commit(RegistryPlan<RegisterSchemaResponse> plan) {
    plan.change().steps().stream()
        .map(CatalogChange.Put.class::cast)
        .forEach(step -> put(step.key(), step.value()));
    put(RegistrySnapshot.ROOT, plan.root().toByteArray());
    return plan.response().getVersion().getId();
  }

  private void put(CatalogKey key, byte[] value) {
    long version = registry.catalog().version() + 1;
    registry =
        new RegistrySnapshot(
            registry
                .catalog()
                .with(new CatalogEntry(key, version, version, 0, false, List.of(), value))
                .withVersion(version));
  }

  private Schema descriptor(Schema source) {
    return proto(SchemaCandidate.of(source, registry, schemas).parsed().serialized());
  }

  private static Schema scale(int digits) {
    return proto(
        OUTLINE.replace(
            "= 1",
            "= 1 [(confluent.field_meta) = {params: [{key: 'scale', value: '" + digits + "'}]}]"));
  }

  private static Schema proto(String text) {
    return Schema.newBuilder().setType(SchemaType.SCHEMA_TYPE_PROTOBUF).setText(text).build();
  }
}
