package dev.funes.chaos.cluster;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Measures a directory's size while files are being created and deleted. */
public final class DataSize extends SimpleFileVisitor<Path> {

  private final Predicate<Path> counted;
  private long bytes;

  private DataSize(Predicate<Path> counted) {
    this.counted = counted;
  }

  /** Returns the total size of all files below the directory; 0 if it does not exist. */
  static long of(Path directory) throws IOException {
    return of(directory, _ -> true);
  }

  /** The same for some of the files. */
  public static long of(Path directory, Predicate<Path> counted) throws IOException {
    DataSize size = new DataSize(counted);
    Files.walkFileTree(directory, size);
    return size.bytes;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
    bytes += counted.test(file) ? attributes.size() : 0;
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException e) {
    return FileVisitResult.CONTINUE; // Deleted meanwhile.
  }

  @Override
  public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException e) {
    return FileVisitResult.CONTINUE;
  }
}
