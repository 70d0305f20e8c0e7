package dev.funes.server.config;

import dev.funes.utf8.NotUtf8Exception;
import dev.funes.utf8.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import org.yaml.snakeyaml.reader.StreamReader;

/** Reads and decodes a configuration file. Every error is one line that starts with its name. */
public final class ConfigFile {
  private static final int FILE_BYTES_MAX = 1 << 20;

  /** Stands for the file of a node that only variables configure. */
  public static final Path NONE = Path.of("FUNES_CONFIG_*");

  private ConfigFile() {}

  public static ConfigSection read(Path file, ConfigVariables variables) {
    return parse(file, file.equals(NONE) ? new byte[0] : bytes(file), variables);
  }

  public static ConfigSection parse(Path file, byte[] content, ConfigVariables variables) {
    YamlValue tree = YamlTree.parse(file, decode(file, content));
    if (tree == null && !variables.isEmpty()) {
      tree = new YamlValue.Mapping(1, Map.of());
    }
    if (!(tree instanceof YamlValue.Mapping top)) {
      throw new ConfigException(file + ": must be a mapping with the keys cluster, data and nodes");
    }
    return new ConfigSection(file, variables, variables.applyTo(top));
  }

  /** An error at a line, counted from 1. */
  public static ConfigException problem(Path file, int line, String problem) {
    return new ConfigException(file + ":" + line + ": " + problem);
  }

  public static byte[] bytes(Path file) {
    if (Files.isDirectory(file)) {
      throw new ConfigException(file + ": is a directory, not a configuration file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw new ConfigException(
            file + ": is larger than " + FILE_BYTES_MAX + " bytes; not a configuration file");
      }
      return bytes;
    } catch (NoSuchFileException e) {
      throw new ConfigException(file + ": no such file", e);
    } catch (AccessDeniedException e) {
      throw new ConfigException(file + ": cannot be read: permission denied", e);
    } catch (IOException e) {
      throw new ConfigException(file + ": cannot be read: " + e.getMessage(), e);
    }
  }

  /** Returns the text without byte order marks, and with a line feed for every line break. */
  static String decode(Path file, byte[] bytes) {
    String text;
    try {
      text = Utf8Text.decode(bytes);
    } catch (NotUtf8Exception e) {
      throw new ConfigException(file + ": " + e.getMessage(), e);
    }
    int line = 1;
    for (var characters = text.codePoints().iterator(); characters.hasNext(); ) {
      int next = characters.nextInt();
      line += next == '\n' ? 1 : 0;
      if (!StreamReader.isPrintable(next)) {
        throw problem(
            file, line, "contains the control character U+%04X; remove it".formatted(next));
      }
    }
    return text;
  }
}
