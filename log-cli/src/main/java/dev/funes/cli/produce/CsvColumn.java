package dev.funes.cli.produce;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import dev.funes.cli.format.JsonStreams;
import dev.funes.schema.ValueType;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.regex.Pattern;

/**
 * A column of CSV. Cells are text unless a schema says otherwise, because a guess would turn 007
 * into 7. A cell that does not fit its type stays text, so that the schema rejects it with the
 * field's name.
 */
record CsvColumn(String name, ValueType type) {
  private static final Pattern NUMBER =
      Pattern.compile("[-+]?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d{1,4})?");

  /** An empty cell of another type than text leaves the field out. */
  void write(String cell, JsonGenerator json) throws IOException {
    String text = cell.strip();
    if (isText()) {
      json.writeStringField(name, cell);
      return;
    }
    if (text.isEmpty()) {
      return;
    }
    if (type.equals(ValueType.Scalar.BOOLEAN) && text.matches("(?i)true|false")) {
      json.writeBooleanField(name, Boolean.parseBoolean(text));
    } else if (NUMBER.matcher(text).matches()) {
      json.writeNumberField(name, new BigDecimal(text));
    } else if (isNested() && isOneValue(text)) {
      json.writeFieldName(name);
      json.writeRawValue(text);
    } else {
      json.writeStringField(name, text);
    }
  }

  private boolean isText() {
    return type.equals(ValueType.Scalar.STRING)
        || type.equals(ValueType.Scalar.BYTES)
        || type.equals(ValueType.Scalar.ANY);
  }

  private boolean isNested() {
    return !(type instanceof ValueType.Scalar || type instanceof ValueType.Decimal);
  }

  private static boolean isOneValue(String text) {
    try (JsonParser json = JsonStreams.FACTORY.createParser(text)) {
      return json.nextToken() != null && json.skipChildren().nextToken() == null;
    } catch (IOException _) {
      return false;
    }
  }
}
