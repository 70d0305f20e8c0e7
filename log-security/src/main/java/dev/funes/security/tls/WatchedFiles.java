package dev.funes.security.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The newest valid content of TLS files that belong together. Thread-safe. */
final class WatchedFiles<T> {
  private static final Logger LOG = LoggerFactory.getLogger(WatchedFiles.class);

  private final Supplier<T> reader;
  private final List<Path> files;
  private volatile T content;
  private List<String> stamps;
  private volatile String lastProblem = "";

  /**
   * The reader throws {@link TlsFileException} if a file cannot be used. Null files are skipped.
   */
  WatchedFiles(Supplier<T> reader, @Nullable Path... files) {
    this.reader = reader;
    this.files = Arrays.stream(files).filter(Objects::nonNull).toList();
    this.stamps = stamps();
    this.content = reader.get();
  }

  T content() {
    return content;
  }

  /** Why the files are not in use, unless they are. */
  Optional<String> problem() {
    return Optional.of(lastProblem).filter(problem -> !problem.isEmpty());
  }

  /** Returns true if the content was replaced. The check may reject it like the reader. */
  synchronized boolean reloadIfChanged(Consumer<T> check) {
    List<String> current = stamps();
    if (current.equals(stamps) && lastProblem.isEmpty()) {
      return false;
    }
    stamps = current;
    try {
      T next = reader.get();
      check.accept(next);
      content = next;
      lastProblem = "";
      return true;
    } catch (TlsFileException e) {
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(lastProblem)) {
        LOG.warn("keeping the previous TLS certificates: {}", problem);
      }
      lastProblem = problem;
      return false;
    }
  }

  private List<String> stamps() {
    return files.stream().map(WatchedFiles::stamp).toList();
  }

  /** Follows symbolic links, which is how container platforms replace a secret. */
  private static String stamp(Path file) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return attributes.fileKey() + " " + attributes.lastModifiedTime() + " " + attributes.size();
    } catch (IOException e) {
      return "";
    }
  }
}
