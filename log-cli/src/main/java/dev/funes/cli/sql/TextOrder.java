package dev.funes.cli.sql;

import java.sql.SQLException;
import java.util.Set;
import java.util.regex.Pattern;

/** How the values of a field compare. Times and durations in text keep their form in a result. */
enum TextOrder {
  NOT_TEXT,
  TEXT,
  TIME,
  DURATION;

  private static final String TIME_FORM =
      "\\d{4}-\\d\\d?-\\d\\d?([T ]\\d\\d?:\\d\\d(:\\d\\d(\\.\\d+)?)?( ?(Z|UTC|[-+]\\d\\d(:?\\d\\d)?))?)?";
  private static final Pattern TIME_PATTERN = Pattern.compile(TIME_FORM);

  static boolean isTime(String text) {
    return text.length() > 4 && text.charAt(4) == '-' && TIME_PATTERN.matcher(text).matches();
  }

  /**
   * A time becomes UTC text of a fixed width. Other text stays, so that it affects no other row.
   */
  static void defineMacros(Database database) throws SQLException {
    database.run(
        """
        CREATE MACRO funes_time(x) AS coalesce(CASE WHEN regexp_full_match(x::VARCHAR, '%s') THEN
          strftime(try_cast(regexp_replace(x::VARCHAR, ' ([-+Z])', '\\1') AS TIMESTAMPTZ), '%%Y-%%m-%%dT%%H:%%M:%%S.')
          || rpad(regexp_extract(x::VARCHAR, '\\.(\\d+)', 1), 9, '0') END, x::VARCHAR)
        """
            .formatted(TIME_FORM));
    database.run("CREATE MACRO funes_duration(x) AS x::INTERVAL");
  }

  boolean needsMacro() {
    return this == TIME || this == DURATION;
  }

  /** The macro whose results are in this order. */
  String macro() {
    return "funes_" + SqlText.folded(name());
  }

  /** The order for a name that several fields have. */
  TextOrder with(TextOrder other) {
    if (this == other) {
      return this;
    }
    return Set.of(this, other).equals(Set.of(TEXT, TIME)) ? TIME : NOT_TEXT;
  }
}
