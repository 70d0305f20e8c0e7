package dev.funes.server.config;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves the directories and files of a configuration file. */
public final class ConfigPaths {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigPaths.class);

  private final Path workingDirectory;
  private final Path home;

  public ConfigPaths(Path workingDirectory, Path home) {
    this.workingDirectory = workingDirectory;
    this.home = home;
  }

  public static ConfigPaths ofThisProcess() {
    String home = Objects.requireNonNullElse(System.getenv("HOME"), "");
    return new ConfigPaths(
        Path.of("").toAbsolutePath(),
        Path.of(home.isEmpty() ? System.getProperty("user.home") : home));
  }

  /** Returns a copy that resolves relative paths from the directory of a file. */
  public ConfigPaths beside(Path file) {
    return new ConfigPaths(workingDirectory.resolve(file).resolveSibling(""), home);
  }

  /** The absolute file under a key, with {@code {id}} and a leading {@code ~} replaced. */
  public Path file(ConfigSection section, String key, int nodeId) {
    Path file = directory(section, key, nodeId);
    if (Files.isDirectory(file)) {
      throw section.problem(key, "must be a file, but " + file + " is a directory");
    }
    return file;
  }

  /**
   * The absolute directory under a key, with {@code {id}} and a leading {@code ~} replaced.
   *
   * <p>A directory that exists under the literal name is always used, because a node that
   * overlooked its data would start empty.
   */
  public Path directory(ConfigSection section, String key, int nodeId) {
    String text = section.text(key).replace("{id}", Integer.toString(nodeId));
    Path literal;
    try {
      literal = workingDirectory.resolve(text);
    } catch (InvalidPathException e) {
      throw section.problem(
          key,
          "has a character that this system or locale does not allow in a path: "
              + section.shown(key));
    }
    boolean inHome = text.equals("~") || text.startsWith("~/");
    String mistake = mistake(text);
    if (Files.isDirectory(literal)) {
      if (inHome) {
        LOG.warn(
            "'{}' resolves to the existing directory {}, so '~' is not expanded to the home directory",
            key,
            literal);
      }
      return literal;
    }
    if (mistake != null) {
      throw section.problem(key, mistake + ", was " + section.shown(key));
    }
    return inHome ? workingDirectory.resolve(home + text.substring(1)) : literal;
  }

  private static @Nullable String mistake(String path) {
    if (path.matches("(?s)~[^/].*")) {
      return "may start with ~/ but not with ~user";
    }
    if (path.matches("(?s)(.*/)?\\$[A-Z_].*|.*\\$\\{.*")) {
      return "must not use environment variables, which are not expanded";
    }
    if (path.matches("(?s)[\\p{Pi}\\p{Pf}\u201E].*")) {
      return "must not be in typographic quotes";
    }
    if (path.matches("(?s)[\\p{Z}\\p{C}].*|.*[\\p{Z}\\p{C}]")) {
      return "must not start or end with a space or an invisible character";
    }
    return null;
  }
}
