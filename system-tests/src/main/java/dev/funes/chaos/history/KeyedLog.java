package dev.funes.chaos.history;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Writes and reads the {@link KeyedOp}s of a history, one JSON object per line. Thread-safe. */
public final class KeyedLog implements Closeable {
  private static final String FILE = "keyed.ndjson";
  private static final ObjectMapper JSON = new ObjectMapper().registerModule(subtypes());

  private final BufferedWriter out;

  private KeyedLog(BufferedWriter out) {
    this.out = out;
  }

  private static SimpleModule subtypes() {
    return new SimpleModule().registerSubtypes(KeyedOp.class.getPermittedSubclasses());
  }

  /** Creates the file in the directory of a history. */
  public static KeyedLog open(Path dir) {
    try {
      return new KeyedLog(
          Files.newBufferedWriter(dir.resolve(FILE), StandardOpenOption.CREATE_NEW));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Hands the line to the operating system before it returns. */
  public synchronized void add(KeyedOp op) {
    try {
      out.write(JSON.writeValueAsString(op) + "\n");
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + FILE, e);
    }
  }

  /** Returns nothing if the history has no such file. Ignores a last line that was cut off. */
  static List<KeyedOp> read(Path dir) throws IOException {
    Path file = dir.resolve(FILE);
    List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
    List<KeyedOp> ops = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      try {
        ops.add(JSON.readValue(lines.get(i), KeyedOp.class));
      } catch (IOException e) {
        if (i < lines.size() - 1) {
          throw new IOException("%s line %d: %s".formatted(FILE, i + 1, e.getMessage()), e);
        }
      }
    }
    return ops;
  }

  @Override
  public synchronized void close() {
    try {
      out.close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + FILE, e);
    }
  }
}
