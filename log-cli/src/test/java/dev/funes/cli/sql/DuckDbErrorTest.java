package dev.funes.cli.sql;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fails if another version of DuckDB words its errors differently. */
class DuckDbErrorTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "TYPE | select 'a'::int",
        "TYPE | select sum('a'::varchar)",
        "REJECTED_EXPRESSION | select 1 where count(*) > 0",
        "DECIMAL_OVERFLOW | select 1000::decimal(3,1)",
        "OUT_OF_MEMORY | set memory_limit = '2MB'; select list(range) from range(10000000)",
        "INVALID_QUERY | select from from"
      })
  void theRealErrorMatches(DuckDbError kind, String query) throws SQLException {
    try (var connection = DriverManager.getConnection("jdbc:duckdb:");
        var statement = connection.createStatement()) {
      assertThatThrownBy(() -> statement.execute(query)).matches(e -> kind.matches(e.getMessage()));
    }
  }
}
