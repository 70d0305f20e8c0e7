package dev.funes.broker.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.Catalog;
import dev.funes.proto.v1.Compatibility;
import dev.funes.proto.v1.Schema;
import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.SubjectVersion;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SchemaCandidateTest {
  @Test
  void theComparisonsWithEarlierVersionsShareATimeLimit() {
    var registry = new RegistrySnapshot(Catalog.EMPTY);
    var schemas = new ParsedSchemas();
    var text = Schema.newBuilder().setType(SchemaType.SCHEMA_TYPE_AVRO).setText("\"int\"");
    SchemaCandidate candidate = SchemaCandidate.of(text.build(), registry, schemas);
    SubjectHistory subject =
        registry
            .subject("slow")
            .with(Compatibility.COMPATIBILITY_NONE)
            .with(List.of(SubjectVersion.newBuilder().setVersion(1).setId(1).build()));
    var now = new AtomicLong();

    assertThat(candidate.problemsAsNextVersion(subject, registry, schemas, now::get)).isEmpty();
    assertThatThrownBy(() ->
            candidate.problemsAsNextVersion(
                subject, registry, schemas, () -> now.addAndGet(TimeUnit.SECONDS.toNanos(21))))
        .hasMessageContaining("more than 20 s");
  }
}
