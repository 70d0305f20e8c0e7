package dev.funes.testkit;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** The temporary directory with the libraries, the data and the log of one server. */
record ServerDirectory(Path path) {
  private static final int LOG_BYTES_MAX = 64 * 1024;

  static ServerDirectory create() throws IOException {
    return new ServerDirectory(Files.createTempDirectory("funes-testkit").toAbsolutePath());
  }

  /** Unpacks the server, and returns its class path relative to this directory. */
  String unpackLibraries() throws IOException {
    String[] jars;
    try (InputStream index = resource("classpath.txt")) {
      jars = new String(index.readAllBytes(), StandardCharsets.UTF_8).split(":", -1);
    }
    Files.createDirectory(path.resolve("lib"));
    for (String jar : jars) {
      try (InputStream bytes = resource(jar)) {
        Files.copy(bytes, path.resolve(jar));
      }
    }
    return String.join(File.pathSeparator, jars);
  }

  Path logFile() {
    return path.resolve("server.log");
  }

  String logTail() {
    try (InputStream log = Files.newInputStream(logFile())) {
      log.skipNBytes(Math.max(0, Files.size(logFile()) - LOG_BYTES_MAX));
      return new String(log.readNBytes(LOG_BYTES_MAX), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "the log is not available: " + e;
    }
  }

  /** A server that received a signal has already deleted the directory. */
  void delete() {
    if (Files.exists(path)) {
      try (Stream<Path> files = Files.walk(path)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      } catch (IOException e) {
        throw new UncheckedIOException("cannot delete " + path, e);
      }
    }
  }

  private static InputStream resource(String name) throws IOException {
    InputStream bytes = ServerDirectory.class.getResourceAsStream("/META-INF/funes-server/" + name);
    if (bytes == null) {
      throw new FileNotFoundException(
          "funes-testkit lacks " + name + "; build it with mvn package");
    }
    return bytes;
  }
}
