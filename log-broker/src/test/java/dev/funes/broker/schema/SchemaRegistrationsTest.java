package dev.funes.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.RegistryMode;
import dev.funes.proto.v1.Schema;
import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.SetRegistryModeRequest;
import dev.funes.proto.v1.SubjectVersion;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The registry at feature level 6, and with the entries that builds of that level wrote. */
class SchemaRegistrationsTest {
  private static final String OUTLINE = "syntax = \"proto3\";\nmessage M {\n  bytes a = 1;\n}\n";
  private static final RegistryLevel LEVEL_6 =
      new RegistryLevel(
          false,
          feature -> {
            throw new UnsupportedOperationException(feature);
          });

  private final ParsedSchemas schemas = new ParsedSchemas();
  private RegistrySnapshot registry = new RegistrySnapshot(Catalog.EMPTY);

  @Test
  void anOldSchemaKeepsItsIdAndOtherOptionsGetAnother() throws Exception {
    storeAsOlderBuild(scale(2));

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
  void aDescriptorThatLostItsOptionsKeepsItsIdInItsSubject() throws Exception {
    storeAsOlderBuild(proto(OUTLINE));

    assertThat(register("old", descriptor(scale(2)))).isOne();
    assertThat(register("other", descriptor(scale(2)))).isEqualTo(2);
    assertThat(register("old", scale(2))).isEqualTo(2);
    assertThat(register("old", descriptor(scale(2)))).isEqualTo(2);
  }

  @Test
  void whatOlderBuildsWouldMisreadNeedsTheLevel() {
    register("s", proto(OUTLINE));
    Schema xsd =
        proto("<!DOCTYPE schema []><schema xmlns='http://www.w3.org/2001/XMLSchema'/>").toBuilder()
            .setType(SchemaType.SCHEMA_TYPE_XSD)
            .build();
    var readOnly =
        SetRegistryModeRequest.newBuilder().setMode(RegistryMode.REGISTRY_MODE_READONLY).build();

    assertThatThrownBy(() -> register("s", proto("message N {} message M {}")))
        .hasMessage("a version with another first message");
    assertThatThrownBy(() -> register("t", proto("message L {}" + " ".repeat(256 << 10))))
        .hasMessage("a schema above 256 KiB");
    assertThatThrownBy(() -> register("t", scale(2).toBuilder().setMetadata("{\"a\":1}").build()))
        .hasMessageStartingWith("a schema with metadata");
    assertThatThrownBy(() -> register("t", xsd)).hasMessageStartingWith("an XSD with a DOCTYPE");
    assertThatThrownBy(() -> RegistrySettings.setMode(readOnly, registry, LEVEL_6))
        .hasMessage("the mode READONLY");
  }

  private void storeAsOlderBuild(Schema schema) throws Exception {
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
    var plan =
        new SchemaRegistrations(registry, schemas, LEVEL_6)
            .register(
                RegisterSchemaRequest.newBuilder().setSubject(subject).setSchema(schema).build());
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
