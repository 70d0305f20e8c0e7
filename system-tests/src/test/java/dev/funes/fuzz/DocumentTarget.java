package dev.funes.fuzz;

import dev.funes.server.config.ConfigException;
import dev.funes.server.config.DocumentFile;
import java.nio.file.Path;
import java.util.List;

/** A definitions file, in YAML or JSON. */
final class DocumentTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds(Path node) {
    return FuzzTarget.utf8(
        "%YAML 1.1\n---\nx-a: &a {b: [1, 'c', \"\\x41\"]} # d\ntopics:\n- <<: *a\n  name: !!str t\n  ? e\n  : |+\n    f\n",
        "{\"topics\":[{\"name\":\"t\",\"partitions\":1e3,\"configs\":null}]}");
  }

  @Override
  public void parse(byte[] input) {
    try {
      DocumentFile.parse(Path.of(""), input).rejectUnknownKeys();
    } catch (ConfigException rejected) {
      // The response to a malformed file.
    }
  }
}
