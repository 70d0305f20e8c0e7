package dev.funes.aws.wire;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.CollectionShape;
import dev.funes.aws.api.StrictUtf8;
import dev.funes.broker.PrintableText;
import dev.funes.utf8.Utf8Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The parameters of a request in the JSON protocol. A null counts as absent. */
public final class JsonParams implements ActionParams {
  private static final int DEPTH_MAX = 16;
  private static final int TOKENS_MAX = 10_000;
  private static final int REASON_LENGTH_MAX = 200;
  private static final ObjectMapper JSON =
      new ObjectMapper(
              JsonFactory.builder()
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(DEPTH_MAX)
                          .maxTokenCount(TOKENS_MAX)
                          .build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private final JsonNode object;

  private JsonParams(JsonNode object) {
    this.object = object;
  }

  /** Reads the body of a request. An empty one has no parameters. */
  public static ActionParams parse(byte[] body) {
    String text =
        StrictUtf8.decode(body, body.length).orElseThrow(() -> malformed("the body is not UTF-8"));
    return of(parse(text, reason -> malformed("the body " + reason)));
  }

  /**
   * Reads a JSON object, with the limits of a request. Blank text is an empty object.
   *
   * @param error receives a predicate such as "is not a JSON object"
   */
  public static JsonNode parse(String text, Function<String, AwsException> error) {
    try {
      JsonNode node = JSON.readTree(Utf8Text.withoutMark(text));
      if (!node.isObject() && !node.isMissingNode()) {
        throw error.apply("is not a JSON object");
      }
      return node;
    } catch (JsonProcessingException e) {
      throw error.apply(
          "is not valid JSON: " + PrintableText.of(e.getOriginalMessage(), REASON_LENGTH_MAX));
    }
  }

  public static ActionParams of(JsonNode object) {
    return new JsonParams(object);
  }

  @Override
  public Optional<String> text(String name) {
    return object.hasNonNull(name)
        ? Optional.of(scalar(name, object.path(name)))
        : Optional.empty();
  }

  @Override
  public List<String> texts(CollectionShape list) {
    return list(list.json(), JsonParams::scalar);
  }

  @Override
  public List<ActionParams> structures(CollectionShape list) {
    return list(list.json(), JsonParams::structure);
  }

  @Override
  public Map<String, String> textMap(CollectionShape map) {
    return map(map.json(), JsonParams::scalar);
  }

  @Override
  public Map<String, ActionParams> structureMap(CollectionShape map) {
    return map(map.json(), JsonParams::structure);
  }

  private <T> List<T> list(String name, BiFunction<String, JsonNode, T> reader) {
    if (object.hasNonNull(name) && !object.path(name).isArray()) {
      throw malformed(name + " must be an array");
    }
    List<T> items = new ArrayList<>();
    object.path(name).forEach(item -> items.add(reader.apply("an item of " + name, item)));
    return items;
  }

  private <T> Map<String, T> map(String name, BiFunction<String, JsonNode, T> reader) {
    if (object.hasNonNull(name) && !object.path(name).isObject()) {
      throw malformed(name + " must be an object");
    }
    Map<String, T> entries = new LinkedHashMap<>();
    for (var entry : object.path(name).properties()) {
      entries.put(entry.getKey(), reader.apply("a value of " + name, entry.getValue()));
    }
    return entries;
  }

  private static String scalar(String name, JsonNode node) {
    if (node.isContainerNode() || node.isNull()) {
      throw malformed(name + " must be a string, number or boolean");
    }
    return node.asText();
  }

  private static ActionParams structure(String name, JsonNode node) {
    if (!node.isObject()) {
      throw malformed(name + " must be an object");
    }
    return new JsonParams(node);
  }

  private static AwsException malformed(String message) {
    return new AwsException(400, "SerializationException", message);
  }
}
