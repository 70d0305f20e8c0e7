package dev.funes.broker.schema;

import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.proto.v1.StoredSchema;
import dev.funes.schema.SchemaType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** Encodes a schema as the catalog entries that {@link RegistrySnapshot} lists. */
final class SchemaEntries {
  private static final int PART_BYTES = CatalogChange.VALUE_BYTES_MAX;
  private static final byte[] EMPTY = {};

  private SchemaEntries() {}

  static CatalogChange store(SchemaCandidate candidate, int id, RegistrySnapshot registry) {
    StoredSchema.Builder stored = candidate.stored().toBuilder();
    byte[] text = stored.getSchema().getTextBytes().toByteArray();
    stored.setCountsMapEntries(candidate.parsed().type() == SchemaType.PROTOBUF);
    stored.getSchemaBuilder().clearText();
    CatalogChange change =
        CatalogChange.NONE.put(
            RegistrySnapshot.key("id", id), CatalogChange.ANY, stored.build().toByteArray());
    if (text.length <= PART_BYTES) {
      change = putChild(change, id, RegistrySnapshot.key("text", id), text);
    } else {
      byte[] deflated = deflate(text);
      for (int at = 0; at < deflated.length; at += PART_BYTES) {
        change =
            putChild(
                change,
                id,
                RegistrySnapshot.key("part", id + "/" + (char) ('a' + at / PART_BYTES)),
                Arrays.copyOfRange(deflated, at, Math.min(deflated.length, at + PART_BYTES)));
      }
    }
    CatalogKey hash = RegistrySnapshot.key("hash", candidate.fingerprint());
    if (registry.catalog().get(hash) != null) {
      hash = RegistrySnapshot.key("hash", candidate.fingerprint() + "/" + id);
    }
    change = putChild(change, id, hash, Integer.toString(id).getBytes(StandardCharsets.UTF_8));
    for (int target : stored.getReferenceIdsList()) {
      change = putChild(change, id, RegistrySnapshot.key("ref", target + "/" + id), EMPTY);
    }
    return change;
  }

  static CatalogChange use(CatalogChange change, int id, String subject) {
    return putChild(change, id, RegistrySnapshot.key("use", id + "/" + subject), EMPTY);
  }

  static byte[] inflate(List<CatalogEntry> parts) {
    var deflated = new ByteArrayOutputStream();
    parts.forEach(part -> deflated.writeBytes(part.value()));
    try (var in = new InflaterInputStream(new ByteArrayInputStream(deflated.toByteArray()))) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] deflate(byte[] text) {
    var deflated = new ByteArrayOutputStream();
    try (var out = new DeflaterOutputStream(deflated)) {
      out.write(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return deflated.toByteArray();
  }

  static CatalogChange putChild(CatalogChange change, int id, CatalogKey key, byte[] value) {
    return change.put(key, CatalogChange.ANY, value, 0, List.of(RegistrySnapshot.key("id", id)));
  }
}
