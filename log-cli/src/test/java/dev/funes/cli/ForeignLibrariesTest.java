package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForeignLibrariesTest {
  private static final List<String> ENTRIES =
      List.of(
          "org/rocksdb/RocksDB.class",
          "librocksdbjni-linux64.so",
          "librocksdbjni-linux64-musl.so",
          "librocksdbjni-win64.dll",
          "darwin/aarch64/libzstd-jni.dylib",
          "META-INF/native/libepoll_x86_64.so",
          "META-INF/native/libepoll_aarch_64.so",
          "META-INF/native/libkqueue_aarch_64.jnilib",
          "org/jline/nativ/Linux/x86_64/lib.so",
          "org/jline/nativ/FreeBSD/x86_64/lib.so",
          "org/jline/nativ/Linux/arm64/lib.so",
          "org/jline/nativ/Mac/arm64/lib.jnilib");

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "linux, amd64, libepoll_x86_64.so, Linux/x86_64/lib.so",
    "linux, aarch64, libepoll_aarch_64.so, Linux/arm64/lib.so",
    "darwin, aarch64, libkqueue_aarch_64.jnilib, Mac/arm64/lib.jnilib",
  })
  void keepsClassesAndTheLibrariesOfOnePlatform(String os, String arch, String netty, String jline)
      throws IOException {
    Path jar = directory.resolve("all.jar");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (String entry : ENTRIES) {
        zip.putNextEntry(new ZipEntry(entry));
      }
    }

    new ForeignLibraries(os, arch, Set.of("librocksdbjni-linux64.so")).removeFromJarsIn(directory);

    try (ZipFile zip = new ZipFile(jar.toFile())) {
      assertThat(zip.stream().map(ZipEntry::getName))
          .containsExactlyInAnyOrder(
              "org/rocksdb/RocksDB.class",
              "librocksdbjni-linux64.so",
              "META-INF/native/" + netty,
              "org/jline/nativ/" + jline);
    }
  }
}
