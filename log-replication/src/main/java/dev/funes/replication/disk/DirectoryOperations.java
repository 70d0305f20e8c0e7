package dev.funes.replication.disk;

import dev.funes.io.Platform;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates, moves, fsyncs and deletes directories. */
public final class DirectoryOperations {

  private DirectoryOperations() {}

  /** Creates a directory and its missing parents, and fsyncs their directory entries. */
  public static void createDirectories(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath();
    Path existing = absolute;
    while (existing != null && !Files.exists(existing)) {
      existing = existing.getParent();
    }
    Files.createDirectories(absolute);
    for (Path each = absolute; each != null && !each.equals(existing); each = each.getParent()) {
      fsyncDirectory(each.getParent());
    }
  }

  public static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  /** Renames within one directory, durably. */
  public static void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    fsyncDirectory(to.toAbsolutePath().getParent());
  }

  /** Fsyncs a directory's entries, but not the contents of its files. Windows cannot. */
  public static void fsyncDirectory(@Nullable Path directory) throws IOException {
    if (directory == null || Platform.IS_WINDOWS) {
      return;
    }
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      fsync(channel, directory);
    }
  }

  /** Fsyncs a file. */
  public static void fsync(FileChannel channel, Path file) throws IOException {
    try {
      channel.force(true);
    } catch (ClosedChannelException e) {
      throw e; // The thread was interrupted, which is not a disk failure.
    } catch (IOException e) {
      throw new FsyncFailedException(file, e);
    }
  }

  /** Fsyncs a directory and all its subdirectories. */
  public static void fsyncTree(Path directory) throws IOException {
    try (Stream<Path> tree = Files.walk(directory)) {
      for (Path each : tree.filter(Files::isDirectory).toList()) {
        fsyncDirectory(each);
      }
    }
  }

  /** Deletes a directory recursively, if it exists. */
  public static void deleteTree(Path directory) throws IOException {
    try {
      Files.walkFileTree(
          directory,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
              Files.delete(file);
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path each, @Nullable IOException failure)
                throws IOException {
              if (failure != null) {
                throw failure;
              }
              Files.delete(each);
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (NoSuchFileException e) {
      if (!e.getFile().equals(directory.toString())) {
        throw e;
      }
    }
  }
}
