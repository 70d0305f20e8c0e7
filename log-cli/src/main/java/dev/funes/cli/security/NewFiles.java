package dev.funes.cli.security;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Files that are created together. Unless {@link #keep} is called, closing removes them again. */
final class NewFiles implements AutoCloseable {
  private final Deque<Path> created = new ArrayDeque<>();

  /** Fails unless the files are distinct and absent. Then creates their missing directories. */
  void reserve(List<Path> files, Path privateDirectory) throws IOException {
    Set<Path> seen = new HashSet<>();
    for (Path file : files) {
      if (!seen.add(file.toAbsolutePath().normalize())) {
        throw new CommandFailure(
            ExitCode.USAGE,
            SecurityFormat.path(file)
                + " would be written twice; in the security section, certificate and key must"
                + " differ and contain {id}");
      }
    }
    for (Path file : files) {
      if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            SecurityFormat.path(file) + " already exists; nothing was changed",
            "'funes security issue' adds or renews a certificate",
            null);
      }
    }
    if (!Files.isDirectory(privateDirectory)) {
      createDirectories(PrivateFiles.directoryOf(privateDirectory));
      PrivateFiles.createDirectories(privateDirectory);
      created.push(privateDirectory);
    }
    for (Path file : files) {
      createDirectories(PrivateFiles.directoryOf(file));
      created.push(file);
    }
  }

  void keep() {
    created.clear();
  }

  private void createDirectories(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      throw new CommandFailure(
          ExitCode.USAGE, SecurityFormat.path(directory) + " is not a directory");
    }
    createDirectories(PrivateFiles.directoryOf(directory));
    created.push(Files.createDirectory(directory));
  }

  @Override
  public void close() throws IOException {
    for (Path path : created) {
      Files.deleteIfExists(path);
    }
  }
}
