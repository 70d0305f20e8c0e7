package dev.funes.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import com.networknt.schema.regex.RegularExpression;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SafeText;
import dev.funes.schema.common.JsonOutput;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The drafts of JSON Schema, with replacements for the keywords whose work has no bound. */
final class JsonDialects {
  static final String DEFAULT = "http://json-schema.org/draft-07/schema#";

  private static final Map<String, Dialect> BY_PATH =
      Map.of(
          "draft-04/schema", bounded(Dialects.getDraft4()),
          "draft-06/schema", bounded(Dialects.getDraft6()),
          "draft-07/schema", bounded(Dialects.getDraft7()),
          "schema", bounded(Dialects.getDraft7()),
          "draft/2019-09/schema", bounded(Dialects.getDraft201909()),
          "draft/2020-12/schema", bounded(Dialects.getDraft202012()));

  private JsonDialects() {}

  static Dialect of(String uri) {
    Dialect dialect = BY_PATH.get(uri.replaceAll("^https?://json-schema\\.org/|#$", ""));
    if (dialect == null) {
      throw new InvalidSchemaException(
          "$schema "
              + SafeText.brief(uri)
              + " is not one of the drafts 4, 6, 7, 2019-09 and 2020-12");
    }
    return dialect;
  }

  private static Dialect bounded(Dialect draft) {
    // Vocabularies would restore the original keywords.
    return Dialect.builder(draft)
        .vocabularies(Map::clear)
        .unknownKeywordFactory((name, context) -> new AnnotationKeyword(name))
        .keywords(keywords -> {
          keywords.putAll(draft.getKeywords());
          keywords
              .keySet()
              .removeAll(Set.of("contentEncoding", "contentMediaType", "notAllowed", "id"));
          keywords.put("pattern", new Replacement("pattern"));
          keywords.put("uniqueItems", new Replacement("uniqueItems"));
          keywords.put("const", new Replacement("const"));
          keywords.put("enum", new Replacement("enum"));
        })
        .build();
  }

  /** Compares canonical texts, because a hash set of nodes is quadratic when hashes collide. */
  private static boolean isUnique(JsonNode array) {
    Set<String> seen = new HashSet<>();
    return array.valueStream().allMatch(item -> seen.add(key(item)));
  }

  private static String key(JsonNode value) {
    String key = canonical(value);
    JsonValidation.spend(1L + key.length() / 8);
    return key;
  }

  private static String canonical(JsonNode value) {
    return value.isTextual() ? "'" + value.asText() : JsonOutput.canonical(value);
  }

  private static Predicate<JsonNode> among(Stream<JsonNode> allowed) {
    Set<String> keys = allowed.map(JsonDialects::canonical).collect(Collectors.toSet());
    return value -> keys.contains(key(value));
  }

  private record Replacement(String name) implements Keyword {
    @Override
    public String getValue() {
      return name;
    }

    @Override
    public KeywordValidator newValidator(
        SchemaLocation location, JsonNode argument, Schema parent, SchemaContext context) {
      Predicate<JsonNode> test =
          switch (name) {
            case "pattern" -> {
              RegularExpression pattern = RegularExpression.compile(argument.asText(), context);
              yield value -> !value.isTextual() || pattern.matches(value.asText());
            }
            case "const" -> among(Stream.of(argument));
            case "enum" -> among(argument.valueStream());
            default -> value -> !argument.asBoolean() || !value.isArray() || isUnique(value);
          };
      String shown = SafeText.brief(argument.isTextual() ? argument.asText() : argument);
      return new BaseKeywordValidator(this, argument, location, parent, context) {
        @Override
        public void validate(ExecutionContext run, JsonNode value, JsonNode root, NodePath path) {
          if (!test.test(value)) {
            run.addError(
                error().instanceLocation(path).locale(Locale.ROOT).arguments(shown).build());
          }
        }
      };
    }
  }
}
