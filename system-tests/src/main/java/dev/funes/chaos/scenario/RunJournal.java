package dev.funes.chaos.scenario;

import dev.funes.chaos.cluster.ClusterJournal;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Logs a run's progress with the elapsed time, to standard output and a file. */
final class RunJournal implements ClusterJournal, AutoCloseable {
  private final long beginNanos = System.nanoTime();
  private final PrintWriter file;

  RunJournal(Path file) throws IOException {
    this.file = new PrintWriter(Files.newBufferedWriter(file), true);
  }

  @Override
  public synchronized void say(String line) {
    String timed =
        String.format(Locale.ROOT, "%7.1f s  %s", (System.nanoTime() - beginNanos) / 1e9, line);
    System.out.println(timed);
    file.println(timed);
  }

  /** Without a time. */
  synchronized void print(String text) {
    System.out.println(text);
    file.println(text);
  }

  @Override
  public void close() {
    if (file.checkError()) {
      throw new UncheckedIOException(new IOException("cannot write run.log"));
    }
    file.close();
  }
}
