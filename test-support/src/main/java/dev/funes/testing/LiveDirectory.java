package dev.funes.testing;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Lists the directory of a running node. {@link Files#walk} fails when the node renames or deletes
 * any entry during the walk, as each checkpoint does.
 */
@NullMarked
public final class LiveDirectory {
  private LiveDirectory() {}

  /** Returns a directory and everything below it, without the entries that disappear meanwhile. */
  public static Stream<Path> walk(Path root) throws IOException {
    Stream.Builder<Path> found = Stream.builder();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return visitFile(directory, attributes);
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            found.add(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            if (e instanceof NoSuchFileException && !file.equals(root)) {
              return FileVisitResult.CONTINUE;
            }
            throw e;
          }
        });
    return found.build();
  }
}
