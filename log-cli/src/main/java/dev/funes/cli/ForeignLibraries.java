package dev.funes.cli;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/** Build step that removes the native libraries of other platforms from a distribution's jars. */
final class ForeignLibraries {
  private static final String LIBRARY = ".*\\.(so|dll|dylib|jnilib)";

  private final Set<String> unpacked;
  private final String nettyAndJline;

  /**
   * Takes the platform as Java names it, in lower case and with {@code darwin} for macOS.
   *
   * @param unpacked the paths of this platform's RocksDB and codec libraries in their jars
   */
  ForeignLibraries(String os, String arch, Set<String> unpacked) {
    this.unpacked = unpacked;
    boolean isMac = os.equals("darwin");
    String cpu =
        switch (arch) {
          case "amd64" -> "x86_64";
          case "aarch64" -> "(aarch_64|arm64)";
          default -> arch;
        };
    this.nettyAndJline =
        "META-INF/native/.*_%s\\.%s|org/jline/nativ/%s/%1$s/.*"
            .formatted(cpu, isMac ? "jnilib" : "so", isMac ? "Mac" : "Linux");
  }

  private boolean isForeign(String entry) {
    return entry.matches(LIBRARY) && !unpacked.contains(entry) && !entry.matches(nettyAndJline);
  }

  /** A jar without such libraries stays as it is. */
  void removeFromJarsIn(Path directory) throws IOException {
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(directory, "*.jar")) {
      for (Path jar : jars) {
        try (FileSystem content = FileSystems.newFileSystem(jar);
            Stream<Path> entries = Files.walk(content.getPath("/"))) {
          for (Path entry : entries.filter(Files::isRegularFile).toList()) {
            if (isForeign(entry.toString().substring(1))) {
              Files.delete(entry);
            }
          }
        }
      }
    }
  }
}
