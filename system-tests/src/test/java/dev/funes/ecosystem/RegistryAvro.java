package dev.funes.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.common.serialization.Deserializer;

/**
 * Avro values in Confluent's framing, with schemas from a registry's REST API. Confluent's own
 * serializers are not in Maven Central. Not thread-safe.
 */
final class RegistryAvro implements Deserializer<GenericRecord> {
  private static final int PREFIX_BYTES = 5;

  private final URI registry;
  private final Map<Integer, Schema> schemas = new HashMap<>();

  RegistryAvro(URI registry) {
    this.registry = registry;
  }

  static byte[] serialize(int schemaId, GenericRecord value) throws IOException {
    var out = new ByteArrayOutputStream();
    out.write(ByteBuffer.allocate(PREFIX_BYTES).putInt(1, schemaId).array());
    new GenericDatumWriter<>(value.getSchema())
        .write(value, EncoderFactory.get().directBinaryEncoder(out, null));
    return out.toByteArray();
  }

  @Override
  public GenericRecord deserialize(String topic, byte[] bytes) {
    var in =
        DecoderFactory.get().binaryDecoder(bytes, PREFIX_BYTES, bytes.length - PREFIX_BYTES, null);
    try {
      Schema schema = schema(ByteBuffer.wrap(bytes).getInt(1));
      GenericRecord value = new GenericDatumReader<GenericRecord>(schema).read(null, in);
      assertThat(in.isEnd()).as("the schema covers the whole value").isTrue();
      return value;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Schema schema(int id) throws IOException {
    if (!schemas.containsKey(id)) {
      try (InputStream in = registry.resolve("/schemas/ids/" + id).toURL().openStream()) {
        schemas.put(
            id, new Schema.Parser().parse(new ObjectMapper().readTree(in).get("schema").asText()));
      }
    }
    return schemas.get(id);
  }
}
