package dev.funes.broker.audit;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The audit log's file, which only its owner can read. A full file becomes {@code NAME.1}, the
 * previous {@code NAME.1} becomes {@code NAME.2}, and so on. Not thread-safe.
 */
final class AuditFile implements AutoCloseable {
  static final long BYTES_MAX = 32 << 20;

  /** The number of files that are kept, including the current one. */
  static final int FILES_MAX = 8;

  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  private final Path path;
  private final long bytesMax;
  private @Nullable FileChannel channel;
  private @Nullable Object fileKey;

  AuditFile(Path path, long bytesMax) {
    this.path = path.toAbsolutePath();
    this.bytesMax = bytesMax;
  }

  Path path() {
    return path;
  }

  /** Opens the file, unless it is open and no other program has moved or deleted it. */
  void open() throws IOException {
    if (channel != null && Files.exists(path) && Objects.equals(fileKey, currentFileKey())) {
      return;
    }
    close();
    if (Files.exists(path, NOFOLLOW_LINKS) && !Files.isRegularFile(path, NOFOLLOW_LINKS)) {
      throw new IOException("it is not a regular file");
    }
    Path directory = Objects.requireNonNull(path.getParent());
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
    }
    channel =
        FileChannel.open(
            path,
            Set.of(CREATE, READ, WRITE, NOFOLLOW_LINKS),
            PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    if (!tryLock(channel)) {
      throw new IOException("another running node writes to it");
    }
    fileKey = currentFileKey();
    Files.setPosixFilePermissions(path, OWNER_ONLY);
    endLastLine(channel);
    try (FileChannel entries = FileChannel.open(directory, READ)) {
      entries.force(true);
    }
  }

  /** Appends a line to the open file, after rotating the files if it does not fit. */
  void append(byte[] line) throws IOException {
    if (opened().size() + line.length > bytesMax) {
      rotate();
    }
    write(opened(), ByteBuffer.wrap(line));
  }

  void fsync() throws IOException {
    opened().force(false);
  }

  @Override
  public void close() throws IOException {
    FileChannel closing = channel;
    channel = null;
    if (closing != null) {
      closing.close();
    }
  }

  private FileChannel opened() {
    return Objects.requireNonNull(channel);
  }

  private @Nullable Object currentFileKey() throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS).fileKey();
  }

  private void rotate() throws IOException {
    fsync();
    close();
    for (int age = FILES_MAX - 1; age > 0; age--) {
      if (Files.exists(rotated(age - 1))) {
        Files.move(rotated(age - 1), rotated(age), StandardCopyOption.ATOMIC_MOVE);
      }
    }
    open();
  }

  private Path rotated(int age) {
    return age == 0 ? path : path.resolveSibling(path.getFileName() + "." + age);
  }

  /** Keeps a line that a crash or a full disk left incomplete apart from the next one. */
  private static void endLastLine(FileChannel file) throws IOException {
    ByteBuffer last = ByteBuffer.allocate(1);
    if (file.size() > 0 && file.read(last, file.size() - 1) == 1 && last.get(0) != '\n') {
      write(file, ByteBuffer.wrap(new byte[] {'\n'}));
    }
  }

  private static void write(FileChannel file, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      file.write(bytes, file.size());
    }
  }

  private static boolean tryLock(FileChannel file) throws IOException {
    try {
      return file.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false; // Another node in this process holds it.
    }
  }
}
