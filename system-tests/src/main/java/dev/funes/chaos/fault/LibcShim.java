package dev.funes.chaos.fault;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * An LD_PRELOAD library that fails or delays a process's file system calls and logs the affected
 * calls. Start the process with {@link #environment}. Rules can change while it runs.
 *
 * <p>It tests a node's error handling. Testing the effect of errors on the page cache needs a real
 * device. Not thread-safe.
 */
public final class LibcShim {
  private static final String SOURCE = "funes-shim.c";
  private static final long COMPILE_SECONDS = 60;

  private final Path library;
  private final Path control;
  private final Path fired;
  private final Path alive;

  private LibcShim(Path library, Path directory) {
    this.library = library;
    this.control = directory.resolve("shim.rules");
    this.fired = directory.resolve("shim.fired");
    this.alive = directory.resolve("shim.alive");
  }

  /**
   * Builds the library with gcc, unless this version of it was built before.
   *
   * @param directory where the rules and the evidence of one process are kept; it exists
   * @throws UnavailableException when there is no gcc here, or it cannot build it
   * @throws IOException when the library or the directory cannot be written
   */
  public static LibcShim build(Path directory) throws IOException, InterruptedException {
    byte[] source = source();
    Path library =
        cacheDirectory().resolve("funes-shim-" + digest(source).substring(0, 16) + ".so");
    if (!Files.exists(library)) {
      compile(source, library);
    }
    return new LibcShim(library, directory.toAbsolutePath());
  }

  /** Returns the environment variables that load the library. */
  public Map<String, String> environment() {
    return Map.of(
        "LD_PRELOAD", library.toString(),
        "FUNES_SHIM_CONTROL", control.toString(),
        "FUNES_SHIM_FIRED", fired.toString(),
        "FUNES_SHIM_ALIVE", alive.toString());
  }

  /** Replaces the rules and resets their counters, effective from the process's next call. */
  public void rules(ShimRule... rules) throws IOException {
    StringBuilder lines = new StringBuilder();
    for (ShimRule rule : rules) {
      lines.append(rule.line()).append('\n');
    }
    Path next = control.resolveSibling("shim.rules.next");
    Files.writeString(next, lines);
    Files.move(next, control, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Removes all rules. */
  public void clear() throws IOException {
    rules();
  }

  /** The calls that were hit so far, oldest first: the evidence. */
  public List<Fired> fired() throws IOException {
    List<Fired> all = new ArrayList<>();
    if (Files.exists(fired)) {
      String text = Files.readString(fired);
      // Skip a partially written last line.
      for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
        all.add(Fired.parse(line));
      }
    }
    return all;
  }

  /**
   * Returns when a process was last alive, in epoch milliseconds. The process records this itself,
   * so it gives the exit time to a few milliseconds, however late the exit is observed.
   *
   * @throws IOException if no JVM with this pid loaded the library
   */
  public long lastAliveMillis(long pid) throws IOException {
    return Long.parseLong(Files.readString(alive.resolveSibling("shim.alive." + pid)).strip());
  }

  private static void compile(byte[] source, Path library)
      throws IOException, InterruptedException {
    Files.createDirectories(library.getParent());
    Path directory = Files.createTempDirectory(library.getParent(), "build-");
    Path code = directory.resolve(SOURCE);
    Path built = directory.resolve("shim.so");
    Path messages = directory.resolve("gcc.log");
    try {
      Files.write(code, source);
      Process gcc = start(code, built, messages);
      if (!gcc.waitFor(COMPILE_SECONDS, TimeUnit.SECONDS)) {
        gcc.destroyForcibly().waitFor();
        throw new UnavailableException("gcc took longer than " + COMPILE_SECONDS + " s");
      }
      if (gcc.exitValue() != 0) {
        throw new UnavailableException("gcc failed: " + Files.readString(messages));
      }
      Files.move(built, library, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      for (Path file : List.of(code, built, messages, directory)) {
        Files.deleteIfExists(file);
      }
    }
  }

  private static Process start(Path code, Path built, Path messages) throws UnavailableException {
    try {
      return new ProcessBuilder(
              List.of(
                  "gcc",
                  "-O2",
                  "-shared",
                  "-fPIC",
                  "-o",
                  built.toString(),
                  code.toString(),
                  "-ldl",
                  "-lpthread"))
          .redirectErrorStream(true)
          .redirectOutput(messages.toFile())
          .start();
    } catch (IOException e) {
      throw new UnavailableException("cannot run gcc: " + e.getMessage());
    }
  }

  private static Path cacheDirectory() {
    String configured = System.getenv("XDG_CACHE_HOME");
    Path base =
        configured == null || configured.isBlank()
            ? Path.of(System.getProperty("user.home"), ".cache")
            : Path.of(configured);
    return base.resolve("funes-chaos");
  }

  private static byte[] source() throws IOException {
    try (InputStream in = LibcShim.class.getResourceAsStream(SOURCE)) {
      if (in == null) {
        throw new IllegalStateException(SOURCE + " is not on the class path");
      }
      return in.readAllBytes();
    }
  }

  private static String digest(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // every JDK has it
    }
  }

  /**
   * A call that a rule affected.
   *
   * @param atMillis the time, in epoch milliseconds
   * @param error the injected error; see {@link ShimRule}
   */
  public record Fired(
      long atMillis, long pid, String operation, int error, int delayMillis, String path) {
    static Fired parse(String line) {
      String[] parts = line.split(" ", 6);
      return new Fired(
          Long.parseLong(parts[0]),
          Long.parseLong(parts[1]),
          parts[2],
          Integer.parseInt(parts[3]),
          Integer.parseInt(parts[4]),
          parts[5]);
    }
  }

  /** The library cannot be built here. */
  public static final class UnavailableException extends IOException {
    private static final long serialVersionUID = 1L;

    UnavailableException(String message) {
      super(message);
    }
  }
}
