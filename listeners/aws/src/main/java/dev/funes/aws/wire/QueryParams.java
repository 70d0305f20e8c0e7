package dev.funes.aws.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.api.CollectionShape;
import dev.funes.aws.api.StrictUtf8;
import dev.funes.utf8.Utf8Text;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The parameters of a request in the query protocol, whose names are paths such as {@code A.1.B}.
 */
public final class QueryParams implements ActionParams {
  private static final int PARAMETERS_MAX = 2_000;
  private static final int NUMBER_MAX = 999_999;

  private final NavigableMap<String, String> values;
  private final String prefix;

  private QueryParams(NavigableMap<String, String> values, String prefix) {
    this.values = values;
    this.prefix = prefix;
  }

  /** Reads the query of the URL and the body, which are both form-encoded. */
  public static ActionParams parse(String query, byte[] body) {
    NavigableMap<String, String> values = new TreeMap<>();
    read(query.getBytes(ISO_8859_1), values);
    read(body, values);
    return new QueryParams(values, "");
  }

  @Override
  public Optional<String> text(String name) {
    return Optional.ofNullable(values.get(prefix + name));
  }

  @Override
  public List<String> texts(CollectionShape list) {
    return items(list).stream().map(this::value).toList();
  }

  @Override
  public List<ActionParams> structures(CollectionShape list) {
    return items(list).stream().map(this::structure).toList();
  }

  @Override
  public Map<String, String> textMap(CollectionShape map) {
    return map(map, this::value);
  }

  @Override
  public Map<String, ActionParams> structureMap(CollectionShape map) {
    return map(map, this::structure);
  }

  private <T> Map<String, T> map(CollectionShape map, Function<String, T> reader) {
    Map<String, T> entries = new LinkedHashMap<>();
    for (String item : items(map)) {
      String key = value(item + "." + map.key());
      if (entries.put(key, reader.apply(item + "." + map.value())) != null) {
        throw AwsException.invalid(map.json() + " has two entries named " + AwsText.quoted(key));
      }
    }
    return entries;
  }

  /** Returns the paths of the items by their numbers. A single item may have no number. */
  private Collection<String> items(CollectionShape shape) {
    String path = prefix + shape.query();
    SortedMap<Integer, String> items = new TreeMap<>();
    if (!values.getOrDefault(path, "").isEmpty()) {
      items.put(-1, path);
    }
    for (String name : values.subMap(path + ".", path + "/").keySet()) {
      int end = name.indexOf('.', path.length() + 1);
      String item = end < 0 ? name : name.substring(0, end);
      OptionalInt number = AwsText.integer(item.substring(path.length() + 1), 0, NUMBER_MAX);
      items.put(number.orElse(-1), number.isPresent() ? item : path);
    }
    return items.values();
  }

  private String value(String path) {
    String value = values.get(path);
    if (value == null) {
      throw AwsException.missing(AwsText.quoted(path));
    }
    return value;
  }

  private ActionParams structure(String path) {
    return new QueryParams(values, path + ".");
  }

  private static void read(byte[] form, Map<String, String> values) {
    int length = form.length;
    while (length > 0 && (form[length - 1] == '\n' || form[length - 1] == '\r')) {
      length--; // A form that was saved in a file. Line breaks in values are escaped.
    }
    for (int from = 0; from < length; ) {
      int to = find(form, '&', from, length);
      int equals = find(form, '=', from, to);
      if (to > from) {
        String name = Utf8Text.withoutMark(decode(form, from, equals));
        String value = decode(form, Math.min(equals + 1, to), to);
        if (values.put(name, value) != null) {
          throw malformed("the parameter " + AwsText.quoted(name) + " is given twice");
        }
        if (values.size() > PARAMETERS_MAX) {
          throw malformed("a request must have at most " + PARAMETERS_MAX + " parameters");
        }
      }
      from = to + 1;
    }
  }

  private static int find(byte[] form, char wanted, int from, int to) {
    int at = from;
    while (at < to && form[at] != wanted) {
      at++;
    }
    return at;
  }

  private static String decode(byte[] form, int from, int to) {
    byte[] bytes = new byte[to - from];
    int length = 0;
    int at = from;
    while (at < to) {
      byte next = form[at++];
      if (next != '%') {
        bytes[length++] = next == '+' ? (byte) ' ' : next;
      } else if (at + 1 < to
          && HexFormat.isHexDigit(form[at])
          && HexFormat.isHexDigit(form[at + 1])) {
        bytes[length++] =
            (byte) (HexFormat.fromHexDigit(form[at]) << 4 | HexFormat.fromHexDigit(form[at + 1]));
        at += 2;
      } else {
        throw malformed("a percent sign must be followed by two hexadecimal digits");
      }
    }
    return StrictUtf8.decode(bytes, length)
        .orElseThrow(() -> malformed("a parameter is not UTF-8"));
  }

  private static AwsException malformed(String message) {
    return new AwsException(400, "MalformedQueryString", message);
  }
}
