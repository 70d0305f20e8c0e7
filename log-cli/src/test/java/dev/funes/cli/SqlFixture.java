package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.ClientConfig;
import dev.funes.server.testing.FunesCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;

/** Writes and queries topics through the CLI. In input and in JSON, ' stands for a double quote. */
abstract class SqlFixture {
  final Cli cli;
  final ClientConfig config;

  @TempDir Path directory;

  SqlFixture(FunesCluster cluster) {
    cli = new Cli(cluster.addresses());
    config = ClientConfig.builder().servers(cluster.addresses()).build();
  }

  /** Allows warnings. */
  List<String> lenientRows(String query) {
    return cli.run("sql", query, "-f=csv", "--lenient").succeeded().text().lines().skip(1).toList();
  }

  void topic(String nameAndOptions, String... lines) {
    run("topic create " + nameAndOptions, "");
    run("produce " + nameAndOptions.split(" ", 2)[0] + " -K =", String.join("\n", lines));
  }

  String run(String command, String input) {
    return cli.runWithInput(input.replace('\'', '"').getBytes(UTF_8), command.split(" ", -1))
        .succeeded()
        .text();
  }

  List<String> rows(String... args) {
    var result =
        cli.run(Stream.concat(Stream.of("sql", "-f=csv"), Stream.of(args)).toArray(String[]::new))
            .succeeded();
    assertThat(result.err().lines()).allMatch(line -> line.startsWith("--filter read "));
    return result.text().lines().skip(1).toList();
  }

  List<String> json(String query) {
    return cli.run("sql", query, "-f=json").succeeded().text().replace('"', '\'').lines().toList();
  }

  /** Exports one row, and returns the type and the value of each column in the file. */
  List<String> parquet(String... args) throws SQLException {
    Path file = directory.resolve("out.parquet");
    cli.run(
            Stream.concat(Stream.of("sql", "--output=" + file), Stream.of(args))
                .toArray(String[]::new))
        .succeeded();
    try (Connection reader =
            DriverManager.getConnection("jdbc:duckdb:;autoinstall_known_extensions=false");
        Statement statement = reader.createStatement()) {
      statement.execute("set TimeZone = 'UTC'");
      ResultSet row =
          statement.executeQuery(
              "select typeof(columns(*)) || ' ' || ifnull(columns(*)::varchar, 'null') from '"
                  + file
                  + "'");
      assertThat(row.next()).isTrue();
      List<String> cells = new ArrayList<>();
      for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
        cells.add(row.getString(i));
      }
      return cells;
    }
  }
}
