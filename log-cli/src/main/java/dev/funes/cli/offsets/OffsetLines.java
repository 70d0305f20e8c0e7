package dev.funes.cli.offsets;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.UserJson;
import dev.funes.client.OffsetTarget;
import dev.funes.client.TopicPartition;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes and parses committed offsets as JSON, one object per line. */
final class OffsetLines {
  /** Fields that other commands print next to an offset, and that an import ignores. */
  private static final Set<String> IGNORED_FIELDS =
      Set.of(
          "group",
          "timestamp",
          "startOffset",
          "endOffset",
          "outOfRange",
          "lag",
          "lagMillis",
          "commitTimeMillis",
          "metadata");

  private final JsonParser json;
  private long line = 1;

  private OffsetLines(JsonParser json) {
    this.json = json;
  }

  static void print(String group, TopicPartition partition, long offset, PrintWriter out) {
    JsonOut.print(
        out,
        object -> {
          object.writeStringField("group", group);
          object.writeStringField("topic", partition.topic());
          object.writeNumberField("partition", partition.partition());
          object.writeNumberField("offset", offset);
        });
  }

  /**
   * Reads all objects.
   *
   * @throws BadInputException naming the line and the field
   */
  static List<OffsetTarget> read(InputStream in) throws IOException {
    try (JsonParser json = UserJson.open(in)) {
      json.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
      return new OffsetLines(json).all();
    } catch (CharConversionException _) {
      throw UserJson.notText(1);
    }
  }

  private List<OffsetTarget> all() throws IOException {
    List<OffsetTarget> targets = new ArrayList<>();
    Set<TopicPartition> seen = new HashSet<>();
    try {
      while (json.nextToken() != null) {
        line = json.currentTokenLocation().getLineNr();
        if (json.currentToken() != JsonToken.START_OBJECT) {
          throw bad(UserJson.notAnObject(json, "topic, partition and offset"));
        }
        OffsetTarget target = target();
        if (!seen.add(target.partition())) {
          throw bad(PartitionName.print(target.partition()) + " appears more than once");
        }
        targets.add(target);
      }
    } catch (JsonProcessingException e) {
      throw UserJson.explain(e, json, line);
    }
    return targets;
  }

  private OffsetTarget target() throws IOException {
    String topic = null;
    Long partition = null;
    Long offset = null;
    boolean hasOffset = false;
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      json.nextToken();
      switch (name) {
        case "topic" -> topic = topic();
        case "partition" -> partition = number(name, Integer.MAX_VALUE);
        case "offset" -> {
          hasOffset = true;
          offset =
              json.currentToken() == JsonToken.VALUE_NULL ? null : number(name, Long.MAX_VALUE);
        }
        default -> {
          if (!IGNORED_FIELDS.contains(name)) {
            throw bad("unknown field \"" + name + "\"");
          }
          json.skipChildren();
        }
      }
    }
    if (!hasOffset) {
      throw bad("\"offset\" is missing");
    }
    return new OffsetTarget(partition(topic, partition), offset);
  }

  private TopicPartition partition(@Nullable String topic, @Nullable Long partition)
      throws IOException {
    if (topic == null) {
      throw bad("\"topic\" is missing");
    }
    if (partition == null) {
      throw bad("\"partition\" is missing");
    }
    return new TopicPartition(topic, partition.intValue());
  }

  private String topic() throws IOException {
    if (json.currentToken() != JsonToken.VALUE_STRING || json.getText().isEmpty()) {
      throw bad("\"topic\" must be the name of a topic");
    }
    return json.getText();
  }

  private long number(String name, long max) throws IOException {
    boolean whole =
        json.currentToken() == JsonToken.VALUE_NUMBER_INT
            && json.getNumberType() != JsonParser.NumberType.BIG_INTEGER;
    if (!whole || json.getLongValue() < 0 || json.getLongValue() > max) {
      throw bad("\"%s\" must be a whole number from 0 to %d".formatted(name, max));
    }
    return json.getLongValue();
  }

  private BadInputException bad(String message) {
    return new BadInputException(line, message);
  }
}
