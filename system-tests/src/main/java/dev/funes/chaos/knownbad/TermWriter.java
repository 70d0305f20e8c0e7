package dev.funes.chaos.knownbad;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Writes successive terms with the class that Ratis uses for {@code raft-meta}, prints each, and
 * waits to be killed. Runs with a node's class path.
 */
final class TermWriter {
  static final int TERMS = 20;

  private TermWriter() {}

  public static void main(String[] arguments) throws Exception {
    Class<?> stream = Class.forName("org.apache.ratis.util.AtomicFileOutputStream");
    File file = new File(arguments[0]);
    for (int term = 1; term <= TERMS; term++) {
      write(stream, file, "term=" + term + "\n");
      System.out.println(term);
      System.out.flush();
    }
    Thread.sleep(Long.MAX_VALUE);
  }

  private static void write(Class<?> stream, File file, String text)
      throws ReflectiveOperationException, IOException {
    try (OutputStream out = (OutputStream) stream.getConstructor(File.class).newInstance(file)) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
  }
}
