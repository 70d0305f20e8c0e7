package dev.funes.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.funes.client.ConsumedRecord;
import dev.funes.client.ConvertedValue;
import dev.funes.filter.DecodedText;
import dev.funes.record.EncodedPart;
import dev.funes.record.SchemaFrame;
import dev.funes.record.SchemaHeader;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.Resolution;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The keys or the values of some records, decoded by a node. One thread at a time may use it. */
final class PartChunk {
  private final PartSource source;
  private final ParsedQuery query;
  private final List<@Nullable EncodedPart> parts = new ArrayList<>();
  private final Map<Integer, ConvertedValue> decoded = new HashMap<>();
  private final NavigableMap<Integer, String> problems = new TreeMap<>();
  private final Set<Integer> notJson = new HashSet<>();

  PartChunk(TopicSource topic, PartSource source, List<ConsumedRecord> records) {
    this.source = source;
    this.query = topic.query();
    Map<Integer, EncodedPart> encoded = new LinkedHashMap<>();
    for (ConsumedRecord record : records) {
      EncodedPart part = source.which().part(record.record());
      if (part != null && (source.decodesAll() || needsNode(part))) {
        encoded.put(parts.size(), part);
      }
      parts.add(part);
    }
    Iterator<ConvertedValue> results =
        topic
            .registry()
            .decodeParts(topic.topic(), source.which(), List.copyOf(encoded.values()))
            .iterator();
    encoded.forEach((row, part) -> {
      ConvertedValue result = results.next();
      String problem = result.problem();
      if (problem == null) {
        decoded.put(row, result);
      } else if (!isReadableAsItIs(part)) {
        problems.put(row, problem);
      }
    });
  }

  private boolean needsNode(EncodedPart part) {
    return SchemaFrame.isIn(part.bytes())
        || (part.hasHeader() && !(source.types().isJson() && source.which() == SchemaHeader.VALUE));
  }

  /** Binary numbers look like frames, and JSON needs no schema. */
  private boolean isReadableAsItIs(EncodedPart part) {
    if (part.hasHeader()) {
      return !source.decodesAll() && part.bytes().length > 0 && part.bytes()[0] == '{';
    }
    return source.which() == SchemaHeader.KEY
        && source.subject() == null
        && (part.bytes().length == Long.BYTES || !query.uses().isOperand("key"));
  }

  /**
   * Why rows have stayed encoded or have no fields, where that can make the result wrong. Text that
   * is not JSON has no fields by its nature, which matters only to a query that reads them.
   */
  NavigableMap<Integer, String> problems() {
    boolean isValue = source.which() == SchemaHeader.VALUE;
    NavigableMap<Integer, String> relevant = new TreeMap<>(problems);
    if (isValue && query.needs().testsJson()) {
      relevant.clear();
    } else if (isValue && !query.mentions("json")) {
      relevant.keySet().removeAll(notJson);
    }
    return relevant;
  }

  /**
   * Returns the parts as text. A key has the form of the current version, so that equal keys group.
   */
  byte[][] texts() {
    return IntStream.range(0, parts.size())
        .mapToObj(row -> source.which() == SchemaHeader.KEY ? currentKey(row) : text(row))
        .toArray(byte[][]::new);
  }

  private byte @Nullable [] text(int row) {
    ConvertedValue json = decoded.get(row);
    EncodedPart part = parts.get(row);
    return json != null ? json.value() : part == null ? null : part.bytes();
  }

  private byte @Nullable [] currentKey(int row) {
    ConvertedValue json = decoded.get(row);
    try {
      var reading = json == null || json.currentSchemaId() == json.schemaId() ? null : open(row);
      Object tree = reading == null ? null : reading.tree(Resolution.PLAIN);
      String text = tree == null ? null : DecodedText.ofKey(tree);
      return text == null ? text(row) : text.getBytes(UTF_8);
    } catch (InvalidValueException _) {
      return text(row);
    }
  }

  private RecordSchemas.@Nullable Reading open(int row) {
    ConvertedValue json = decoded.get(row);
    return json == null ? null : source.schemas().open(requireNonNull(parts.get(row)), json);
  }

  /** Widens the types of the column, and returns the trees of the rows that it holds. */
  Map<Integer, Object> learn() {
    JsonColumn column = source.column();
    var resolution = new Resolution(true, query::mentions);
    Map<Integer, Object> trees = new HashMap<>();
    for (int row = 0; row < parts.size(); row++) {
      try {
        if (parts.get(row) != null && !problems.containsKey(row)) {
          var reading = open(row);
          Object tree =
              reading == null
                  ? JsonValues.read(requireNonNull(text(row)), column::wants)
                  : JsonValues.ofDecoded(reading.tree(resolution), column::wants);
          if (tree != null) {
            column.add(tree);
            trees.put(row, tree);
          }
        }
      } catch (IOException e) {
        notJson.add(row);
        problems.put(row, String.valueOf(e.getMessage()));
      } catch (InvalidValueException e) {
        problems.put(row, String.valueOf(e.getMessage()));
      }
    }
    trees.forEach((row, tree) -> {
      if (!column.holds(tree)) {
        notJson.add(row);
        problems.put(row, "the value is not a JSON object, unlike others");
      }
    });
    trees.keySet().removeAll(problems.keySet());
    return trees;
  }

  /** Returns the input of {@link JsonColumn#expression}. This may change the expression. */
  byte[][] json() {
    Map<Integer, Object> trees = learn();
    SqlType type = source.column().layout().type();
    byte[][] json = new byte[parts.size()][];
    trees.forEach((row, tree) -> {
      StringBuilder out = new StringBuilder(128);
      type.write(tree, out);
      json[row] = out.toString().getBytes(UTF_8);
    });
    return json;
  }
}
