package dev.funes.state;

import static dev.funes.state.StateTable.ABORTED;
import static dev.funes.state.StateTable.COMPACTION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.log.ContentDigest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowReaderTest {
  @TempDir Path directory;

  @Test
  void scansStayWithinTheirTableAndPrefix() throws IOException {
    try (KeyedState state = KeyedState.open(directory)) {
      ContentDigest empty = state.digest();
      write(state, ABORTED, "a1", "b1", "b2", "b3", "c1");
      write(state, COMPACTION, "b4");
      List<String> seen = new ArrayList<>();
      RowReader.Visitor collect = (key, _) -> seen.add(new String(key, UTF_8));

      state.rows().scan(ABORTED, bytes("b"), bytes("b2"), collect);
      state.rows().scanBack(ABORTED, bytes("b"), collect);
      state.rows().scan(COMPACTION, bytes(""), collect);

      assertThat(seen).containsExactly("b2", "b3", "b3", "b2", "b1", "b4");
      assertThat(state.digest()).isNotEqualTo(empty);
    }
  }

  @Test
  void changesReadTheSameBeforeAndAfterTheyAreWritten() throws IOException {
    try (KeyedState state = KeyedState.open(directory)) {
      write(state, ABORTED, "a1", "b1", "b2", "c1", "c2");
      StateChanges changes = state.changes();
      RowChanges rows = changes.rows();
      rows.put(ABORTED, bytes("b3"), bytes("b3"));
      rows.deletePrefix(ABORTED, bytes("b"));
      rows.put(ABORTED, bytes("b2"), bytes("b2"));
      rows.deleteRange(ABORTED, bytes("c"), bytes("c2"));
      rows.delete(ABORTED, bytes("a1"));
      List<String> keys = List.of("a1", "b1", "b2", "b3", "c1", "c2");

      assertThat(keys.stream().filter(key -> rows.get(ABORTED, bytes(key)) != null))
          .containsExactly("b2", "c2");
      state.write(changes, 2);
      assertThat(keys.stream().filter(key -> state.rows().get(ABORTED, bytes(key)) != null))
          .containsExactly("b2", "c2");
    }
  }

  private static void write(KeyedState state, StateTable table, String... keys) throws IOException {
    StateChanges changes = state.changes();
    for (String key : keys) {
      changes.rows().put(table, bytes(key), bytes(key));
    }
    state.write(changes, 1);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
