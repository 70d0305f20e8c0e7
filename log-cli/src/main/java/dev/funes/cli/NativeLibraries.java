package dev.funes.cli;

import com.github.luben.zstd.util.ZstdVersion;
import dev.funes.state.NativeLibrary;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import org.xerial.snappy.OSInfo;

/**
 * Build step that copies this platform's native libraries out of their jars, into the directory
 * that {@code bin/funes} passes as {@code java.library.path}. Without these copies each library
 * unpacks itself into the temporary directory at run time, which fails if that is mounted noexec.
 */
final class NativeLibraries {
  private NativeLibraries() {}

  public static void main(String[] args) throws IOException {
    Path directory = Files.createDirectories(Path.of(System.getProperty("java.library.path")));
    String os = System.getProperty("os.name").toLowerCase(Locale.ROOT);
    String platform = (os.startsWith("mac") ? "darwin" : os) + "/" + System.getProperty("os.arch");

    NativeLibrary.unpack(directory);
    unpack(platform, "zstd-jni-" + ZstdVersion.VERSION, directory);
    unpack("net/jpountz/util/" + platform, "lz4-java", directory);
    unpack(
        "org/xerial/snappy/native/" + OSInfo.getNativeLibFolderPathForCurrentOS(),
        "snappyjava",
        directory);
  }

  private static void unpack(String resourceDirectory, String library, Path directory)
      throws IOException {
    String name = System.mapLibraryName(library);
    try (InputStream bytes =
        ClassLoader.getSystemResourceAsStream(resourceDirectory + "/" + name)) {
      if (bytes == null) {
        System.err.println("skipping " + name + ": not available for this platform");
        return;
      }
      Files.copy(bytes, directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
