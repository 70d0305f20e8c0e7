package dev.funes.cli.sql;

import java.util.regex.Pattern;

/** Kinds of errors, which may overlap. DuckDB's driver reports them only as text. */
enum DuckDbError {
  /** Another type of a field may avoid it. */
  TYPE("(Binder|Conversion|Invalid Input|Out of Range) Error|\"NULL\"|VARIANT"),
  REJECTED_EXPRESSION("(Binder|Parser) Error"),
  DECIMAL_OVERFLOW("(?i)(Out of Range|Conversion) Error.*(DECIMAL|HUGEINT)"),
  OUT_OF_MEMORY("Out of Memory Error"),
  INVALID_QUERY("^(Binder|Catalog|Parser|Permission) Error");

  private final Pattern pattern;

  DuckDbError(String regex) {
    this.pattern = Pattern.compile(regex);
  }

  boolean matches(String message) {
    return pattern.matcher(message).find();
  }
}
