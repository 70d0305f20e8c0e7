package dev.funes.cli.common;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Extends a table of nodes by one column for each optional listener that some node runs. */
public final class ListenerColumns {
  private final List<String> names;

  /** Takes the addresses of each node, by listener name. */
  public ListenerColumns(List<? extends Map<String, ?>> nodes) {
    this.names =
        nodes.stream().flatMap(node -> node.keySet().stream()).distinct().sorted().toList();
  }

  public TextTable table(String... headers) {
    return new TextTable(
        Stream.concat(Stream.of(headers), names.stream().map(name -> name.toUpperCase(Locale.ROOT)))
            .toArray(String[]::new));
  }

  public void row(TextTable table, Map<String, ?> addresses, Object... cells) {
    table.row(
        Stream.concat(
                Stream.of(cells),
                names.stream().map(name -> Objects.toString(addresses.get(name), "-")))
            .toArray());
  }
}
