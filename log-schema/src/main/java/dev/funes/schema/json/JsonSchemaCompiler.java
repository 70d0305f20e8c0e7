package dev.funes.schema.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.SchemaLoader;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SafeText;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.common.NameExpansion;
import dev.funes.schema.common.ReferenceCollector;
import dev.funes.schema.common.WorkBudget;
import java.io.ByteArrayInputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** Compiles a JSON Schema. It can load only its references and the bundled meta-schemas. */
final class JsonSchemaCompiler extends SchemaLoader {
  private static final String BASE = "funes://schema/";
  private static final Pattern BUNDLED =
      Pattern.compile(
          "https?://json-schema\\.org/(draft-0[467]/schema|draft/(2019-09|2020-12)/(schema|meta/[a-z-]+))#?");
  private static final Map<String, com.networknt.schema.Schema> META_SCHEMAS =
      new ConcurrentHashMap<>();

  private final Map<String, Schema> references;
  private final AtomicInteger loads = new AtomicInteger();

  private JsonSchemaCompiler(Map<String, Schema> references) {
    super(List.of(), List.of());
    this.references = references;
  }

  static com.networknt.schema.Schema compile(JsonNode json, Map<String, Schema> references) {
    countLocations(json, 0, new NameExpansion());
    String draft = JsonDialects.of(json.path("$schema").asText(JsonDialects.DEFAULT)).getId();
    JsonValidation.check(
        META_SCHEMAS.computeIfAbsent(
            draft, id -> registry(Map.of()).getSchema(SchemaLocation.of(id))),
        json,
        WorkBudget.forSchema());
    com.networknt.schema.Schema schema;
    try {
      schema = registry(references).getSchema(SchemaLocation.of(BASE + "this"), json);
      schema.initializeValidators();
    } catch (RuntimeException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof InvalidSchemaException ours) {
          throw ours;
        }
      }
      throw new InvalidSchemaException(
          SafeText.sentence(SafeText.of(e).replaceFirst("^\\S*: ", "").replace(BASE + "this", "")));
    }
    // Finds the cycles of $ref that no value could pass.
    JsonValidation.errors(schema, JsonNodeFactory.instance.objectNode(), WorkBudget.forSchema());
    return schema;
  }

  /** The library writes out the location of each subschema that has or names a URI. */
  private static void countLocations(JsonNode node, long outerChars, NameExpansion names) {
    long chars =
        outerChars + node.path("$id").asText().length() + node.path("id").asText().length();
    if (node.has("id") || node.propertyStream().anyMatch(field -> field.getKey().startsWith("$"))) {
      names.add(chars);
    }
    node.properties()
        .forEach(field -> countLocations(field.getValue(), chars + field.getKey().length(), names));
    if (node.isArray()) {
      node.forEach(item -> countLocations(item, chars, names));
    }
  }

  private static SchemaRegistry registry(Map<String, Schema> references) {
    return SchemaRegistry.builder()
        .defaultDialectId(JsonDialects.DEFAULT)
        .dialectRegistry((id, registry) -> JsonDialects.of(id))
        .schemaLoader(new JsonSchemaCompiler(references))
        .schemaRegistryConfig(
            SchemaRegistryConfig.builder()
                .regularExpressionFactory(new JsonPatterns())
                .formatAssertionsEnabled(false)
                .locale(Locale.ROOT)
                .preloadSchema(false)
                .build())
        .build();
  }

  @Override
  public InputStreamSource getSchemaResource(AbsoluteIri iri) {
    String uri = iri.toString();
    if (BUNDLED.matcher(uri).matches()) {
      return super.getSchemaResource(iri);
    }
    // A relative name has been resolved against the $id of the schema that uses it.
    Schema found =
        references.entrySet().stream()
            .filter(entry ->
                uri.equals(entry.getKey())
                    || uri.endsWith("/" + entry.getKey().replaceFirst("^[./]*/", "")))
            .max(Comparator.comparingInt(entry -> entry.getKey().length()))
            .orElseThrow(() -> ReferenceCollector.missing("the $ref", uri.replace(BASE, "")))
            .getValue();
    // Each URI that ends with the name of a reference gets its own compiled copy.
    if (loads.addAndGet(found.text().length()) > 2 * SchemaLimits.TOTAL_BYTES_MAX) {
      throw new InvalidSchemaException("the references are used under too many different URIs");
    }
    return () -> new ByteArrayInputStream(found.text().getBytes(UTF_8));
  }
}
