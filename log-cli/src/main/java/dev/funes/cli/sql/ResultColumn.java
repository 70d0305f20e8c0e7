package dev.funes.cli.sql;

import java.util.regex.Pattern;

/** A column of a query's result, with the SQL that prepares it for each output. */
record ResultColumn(String name, String type) {
  private static final Pattern NUMBER =
      Pattern.compile(
          "U?(TINYINT|SMALLINT|INTEGER|BIGINT|HUGEINT)|BIGNUM|FLOAT|DOUBLE|DECIMAL\\([0-9,]+\\)");

  boolean isNumber() {
    return NUMBER.matcher(type).matches();
  }

  /** DuckDB would write 128-bit integers, which every sum of integers is, as doubles. */
  String asParquet(boolean isForSpark) {
    String written = replaced(isForSpark ? sparkType() : type, "U?HUGEINT", "DECIMAL(38,0)");
    return SqlText.name(name)
        + (written.equals(type) ? "" : "::" + written)
        + " AS "
        + SqlText.name(name);
  }

  boolean isReadableBySpark() {
    return sparkType().equals(type);
  }

  private String sparkType() {
    String inMicros = replaced(type, "TIMESTAMP_NS", "TIMESTAMPTZ");
    return replaced(inMicros, "(INTERVAL|UUID|TIME|TIME_NS|TIME WITH TIME ZONE)", "VARCHAR");
  }

  boolean hasNanos() {
    return !replaced(type, "TIMESTAMP_NS", "").equals(type);
  }

  /** An upper bound. */
  long scalarCount() {
    return 1 + type.chars().filter(each -> each == ',' || each == '[').count();
  }

  /** Through text, a FLOAT of 0.1 does not become 0.10000000149011612. */
  String asJson() {
    String value = replacing(replacing(SqlText.name(name), "FLOAT", "VARCHAR"), "FLOAT", "DOUBLE");
    return "to_json(" + Base64Blobs.of(value, type) + ")::VARCHAR";
  }

  String asText() {
    boolean isNested = type.startsWith("STRUCT") || type.startsWith("MAP") || type.endsWith("]");
    return isNested ? asJson() : SqlText.name(name) + "::VARCHAR";
  }

  /** Casts a value to this type with one part replaced. Quoted names stay as they are. */
  private String replacing(String value, String part, String replacement) {
    String other = replaced(type, part, replacement);
    return other.equals(type) ? value : value + "::" + other;
  }

  private static String replaced(String type, String part, String replacement) {
    return Pattern.compile("(\"[^\"]*\"|'[^']*')|\\b" + part + "(?=[,)\\[]|$)")
        .matcher(type)
        .replaceAll(match -> match.group(1) == null ? replacement : "$1");
  }
}
