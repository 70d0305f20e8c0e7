package dev.funes.cli.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Builds the SQL that turns the bytes within a value into base64, as {@code funes produce} reads
 * them.
 */
final class Base64Blobs {
  private static final Pattern TOKEN =
      Pattern.compile("\"(?:[^\"]|\"\")*+\"|'[^']*+'|\\w++|.", Pattern.DOTALL);

  private Base64Blobs() {}

  /** Takes the name of the value's type as DuckDB prints it. */
  static String of(String value, String type) {
    if (TOKEN.matcher(type).results().noneMatch(token -> token.group().equals("BLOB"))) {
      return value;
    } else if (type.equals("BLOB")) {
      return "to_base64(" + value + ")";
    } else if (type.endsWith("]")) {
      return items(value, type.substring(0, type.lastIndexOf('[')));
    } else if (type.startsWith("MAP(")) {
      return "map(map_keys(%s), %s)"
          .formatted(value, items("map_values(" + value + ")", members(type).getLast()));
    } else if (!type.startsWith("STRUCT(")) {
      return value;
    }
    StringJoiner fields =
        new StringJoiner(", ", "CASE WHEN " + value + " IS NOT NULL THEN struct_pack(", ") END");
    for (String member : members(type)) {
      String name = TOKEN.matcher(member).results().findFirst().orElseThrow().group();
      if (name.length() == member.length()) {
        return value; // Its fields have no names.
      }
      fields.add(
          name + " := " + of("(" + value + ")." + name, member.substring(name.length()).strip()));
    }
    return fields.toString();
  }

  private static String items(String list, String type) {
    String item = "item" + type.length(); // An inner type is shorter.
    return "list_transform(%s, lambda %s: %s)".formatted(list, item, of(item, type));
  }

  private static List<String> members(String type) {
    List<String> members = new ArrayList<>();
    int start = type.indexOf('(') + 1;
    int depth = 0;
    for (MatchResult token : TOKEN.matcher(type).results().toList()) {
      depth += token.group().equals("(") ? 1 : token.group().equals(")") ? -1 : 0;
      if ((depth == 1 && token.group().equals(",")) || token.end() == type.length()) {
        members.add(type.substring(start, token.start()).strip());
        start = token.end();
      }
    }
    return members;
  }
}
