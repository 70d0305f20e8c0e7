package dev.funes.cli.produce;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.JsonItems;
import dev.funes.cli.format.RecordSource;
import dev.funes.schema.ValueType;
import java.io.ByteArrayOutputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads each row of CSV as a JSON object, whose field names are those of the first row. */
final class CsvRowSource implements RecordSource {
  private static final int COLUMNS_MAX = 10_000;
  private static final Pattern OTHER_DELIMITER = Pattern.compile("[,;\t|]");

  private static final Pattern PREAMBLE = Pattern.compile("sep=|# .*:");

  private final InputStream in;
  private final char delimiter;
  private final Supplier<List<ValueType>> types;

  /** Opening it reads from the input, where a password may come first. */
  @SuppressWarnings("NullAway.Init") // the first call of next() sets it
  private CsvParser csv;

  private List<CsvColumn> columns = List.of();
  private int width;
  private long line = 1;

  /** Takes the types of the topic's values, newest first; none if it has no schema. */
  CsvRowSource(InputStream in, char delimiter, Supplier<List<ValueType>> types) {
    this.in = in;
    this.delimiter = delimiter;
    this.types = types;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    try {
      if (csv == null) {
        csv = new CsvFactory().createParser(in);
        csv.setSchema(CsvSchema.emptySchema().withColumnSeparator(delimiter));
        columns = columns(row());
      }
      List<String> cells = row();
      return cells.isEmpty() ? null : InputRecord.ofValue(line, object(cells));
    } catch (StreamConstraintsException _) {
      throw bad("a cell is too long; a closing quote may be missing");
    } catch (JsonProcessingException _) {
      throw bad(
          "a cell that starts with a quote must end with one, and a quote inside it must be doubled");
    } catch (CharConversionException _) {
      throw bad("the input from here on is not UTF-8 text; save it as CSV in UTF-8");
    }
  }

  /** Returns the cells of the next row that is not empty; none at the end. */
  private List<String> row() throws IOException {
    List<String> cells = new ArrayList<>();
    while (cells.isEmpty() && csv.nextToken() != null) {
      line = csv.currentLocation().getLineNr();
      while (csv.nextToken() == JsonToken.VALUE_STRING) {
        cells.add(csv.getText());
        if (cells.size() > COLUMNS_MAX) {
          throw bad("a row may have at most " + COLUMNS_MAX + " columns");
        }
      }
      if (cells.stream().allMatch(columns.size() == 1 ? String::isEmpty : String::isBlank)) {
        cells.clear();
      }
    }
    return cells;
  }

  private List<CsvColumn> columns(List<String> header) throws BadInputException {
    if (header.stream().anyMatch(name -> name.indexOf(0) >= 0)) {
      throw bad("the input is not text; save it as CSV in UTF-8");
    } else if (header.size() == 1
        && delimiter != '|'
        && OTHER_DELIMITER.matcher(header.getFirst()).find()) {
      throw bad(
          "the header has only one column; name the character between the columns with -f csv --delimiter CHAR, or use -f tsv");
    } else if (!header.isEmpty() && PREAMBLE.matcher(header.getFirst()).lookingAt()) {
      throw bad("the first line must be the header; remove the lines before it");
    } else if (header.size() > 1
        && header.stream().skip(1).allMatch(name -> name.startsWith(" "))) {
      // The file has a space after each delimiter. Unlike enable, this affects an open parser.
      int trim = CsvParser.Feature.TRIM_SPACES.getMask();
      csv.overrideFormatFeatures(trim, trim);
    }
    width = header.size();
    while (!header.isEmpty() && header.getLast().isBlank()) {
      header.removeLast(); // Spreadsheets save columns that were only formatted.
    }
    Map<String, ValueType> declared =
        types.get().stream().findFirst().orElse(null) instanceof ValueType.Struct(var fields)
            ? fields
            : Map.of();
    Set<String> names = new LinkedHashSet<>();
    for (String cell : header) {
      String name = cell.strip();
      if (name.isEmpty() || !names.add(name)) {
        throw bad(
            name.isEmpty()
                ? "column %d of the header has no name".formatted(names.size() + 1)
                : "the header has '%s' twice".formatted(Terminal.printable(name)));
      }
    }
    return names.stream()
        .map(name -> new CsvColumn(name, declared.getOrDefault(name, ValueType.Scalar.STRING)))
        .toList();
  }

  private byte[] object(List<String> cells) throws IOException {
    if (cells.size() < columns.size() || cells.size() > width) {
      throw bad("the row has %d columns, but the header has %d".formatted(cells.size(), width));
    }
    for (int i = columns.size(); i < cells.size(); i++) {
      if (!cells.get(i).isBlank()) {
        throw bad(
            "column %d of the header has no name; the first line must be the header"
                .formatted(i + 1));
      }
    }
    var bytes = new ByteArrayOutputStream();
    try (JsonGenerator json = JsonItems.writer(bytes)) {
      json.writeStartObject();
      for (int i = 0; i < columns.size(); i++) {
        columns.get(i).write(cells.get(i), json);
      }
      json.writeEndObject();
    }
    return bytes.toByteArray();
  }

  private BadInputException bad(String message) {
    return new BadInputException(line, message);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
