package dev.funes.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.RaftGroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryFilesTest {
  private static final List<String> DATA =
      List.of("groups/1/segment", "node.json", "node.json.copy");
  private static final List<String> RAFT =
      List.of(new RaftGroupId(1).uuid("shop") + "/log", "node.json", "identity");

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"data/raft", "fast"})
  void anInstallThatIsInterruptedAtAnyRenameCanBeRepeated(String raftData) throws IOException {
    for (int renames = 0; renames < 2 * (DATA.size() + RAFT.size()); renames++) {
      var files =
          new RecoveryFiles(
              directory.resolve(renames + "/data"), directory.resolve(renames + "/" + raftData));
      write(files.data(), DATA, "old");
      write(files.raftData(), RAFT, "old");
      String uuid = files.begin();
      files.keep(uuid);
      assertThat(files.begin()).isEqualTo(uuid);
      write(files.work().data(), DATA, "new");
      write(files.work().raftData(), RAFT, "new");
      files.commit();

      AtomicInteger left = new AtomicInteger(renames);
      assertThatThrownBy(() ->
              files.install((from, to) -> {
                Files.move(from, to);
                if (left.getAndDecrement() == 0) {
                  throw new IOException("interrupted");
                }
              }))
          .hasMessage("interrupted");
      files.discard();
      assertThat(RecoveryFiles.isUnfinished(files.data())).isTrue();
      Path kept = files.data().relativize(files.install(Files::move));

      Map.of(files.data(), DATA, files.raftData(), RAFT)
          .forEach((root, names) -> {
            assertThat(root.resolve("recover.tmp")).doesNotExist();
            for (String name : names) {
              assertThat(root.resolve(name)).hasContent("new");
              assertThat(root.resolve(kept).resolve(name)).hasContent("old");
            }
          });
      assertThat(RecoveryFiles.isUnfinished(files.data())).isFalse();
    }
  }

  private static void write(Path root, List<String> names, String text) throws IOException {
    for (String name : names) {
      Files.createDirectories(root.resolve(name).getParent());
      Files.writeString(root.resolve(name), text);
    }
  }
}
