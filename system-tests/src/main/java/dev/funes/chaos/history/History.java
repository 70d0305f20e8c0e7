package dev.funes.chaos.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The description of a run and all its operations, ordered by start time. */
public record History(RunInfo info, List<Op> ops) {
  private static final String INFO_FILE = "run.json";

  public History {
    List<Op> sorted = new ArrayList<>(ops);
    sorted.sort(Comparator.comparingLong(Op::invokedNanos));
    ops = List.copyOf(sorted);
  }

  /** Starts a history by writing {@code run.json}. */
  public static void begin(Path dir, RunInfo info) {
    try {
      Files.createDirectories(dir);
      ChaosJson.MAPPER
          .writerWithDefaultPrettyPrinter()
          .writeValue(dir.resolve(INFO_FILE).toFile(), info);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads a history. Ignores a last line that was truncated when the harness exited.
   *
   * @throws IOException also for a malformed line, naming the file and line
   */
  public static History load(Path dir) throws IOException {
    Path file = dir.resolve(INFO_FILE);
    if (!Files.isRegularFile(file)) {
      throw new IOException(dir + " is not a history: it has no " + INFO_FILE);
    }
    RunInfo info = ChaosJson.MAPPER.readValue(file.toFile(), RunInfo.class);
    return new History(info, HistoryFiles.read(dir));
  }

  /** Returns the operations of one type, in order. */
  public <T extends Op> List<T> all(Class<T> kind) {
    return ops.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** Returns the same run with other operations, for testing the checks. */
  public History with(List<Op> others) {
    return new History(info, others);
  }
}
