package dev.funes.server;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.broker.SharedJson;
import dev.funes.io.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code node.json} and its copy. No other node can tell a node whose data it holds, so
 * the copy covers the loss or corruption of either file. Each has a checksum: the CRC-32C of the
 * JSON without the checksum field, in file order and without white space.
 *
 * @param path the file that was read
 * @param json its content, without the checksum
 */
record IdentityFile(Path path, int format, JsonNode json) {
  static final String NAME = "node.json";
  static final String COPY_NAME = "node.json.copy";

  private static final Logger LOG = LoggerFactory.getLogger(IdentityFile.class);
  private static final String CHECKSUM = "crc32c";
  private static final int FORMAT_WITH_CHECKSUM = 3;

  static boolean exists(Path directory) {
    return Files.exists(directory.resolve(NAME)) || Files.exists(directory.resolve(COPY_NAME));
  }

  /**
   * Reads the file, or its copy if the file is unusable. Returns null if neither exists.
   *
   * @throws StartException if both are unusable, or one has an unsupported format version
   */
  static @Nullable IdentityFile find(Path directory) throws IOException {
    if (!exists(directory)) {
      return null;
    }
    Path file = directory.resolve(NAME);
    Path copy = directory.resolve(COPY_NAME);
    if (!Files.exists(file)) {
      LOG.warn("{} is missing; restoring it from {}", file, copy);
      return require(copy);
    }
    try {
      IdentityFile found = read(file);
      checkCopy(copy, found.format());
      return found;
    } catch (CorruptFileException e) {
      if (!Files.exists(copy)) {
        throw corrupt(file, e);
      }
      LOG.warn("{} is corrupt ({}); restoring it from {}", file, e.getMessage(), copy);
      return require(copy);
    }
  }

  /** Logs a missing or corrupt copy. The caller rewrites the copy in any case. */
  private static void checkCopy(Path copy, int format) throws IOException {
    if (!Files.exists(copy)) {
      if (format >= FORMAT_WITH_CHECKSUM) {
        LOG.warn("{} is missing; recreating it", copy);
      }
      return;
    }
    try {
      var _ = read(copy);
    } catch (CorruptFileException e) {
      LOG.warn("{} is corrupt ({}); recreating it", copy, e.getMessage());
    }
  }

  private static IdentityFile require(Path file) throws IOException {
    try {
      return read(file);
    } catch (CorruptFileException e) {
      throw corrupt(file, e);
    }
  }

  private static IdentityFile read(Path file) throws IOException, CorruptFileException {
    try {
      if (!(SharedJson.mapper().readTree(Files.readAllBytes(file)) instanceof ObjectNode json)) {
        throw new CorruptFileException("not a JSON object");
      }
      JsonNode checksum = json.remove(CHECKSUM);
      if (checksum != null && !checksum.asText().equals(checksum(json))) {
        throw new CorruptFileException("checksum mismatch");
      }
      int format = json.required("format").intValue();
      if (format < NodeIdentity.FORMAT_MIN || format > NodeIdentity.FORMAT) {
        throw new StartException(
            "%s: has format version %d, but this version of Funes supports only %d to %d"
                .formatted(file, format, NodeIdentity.FORMAT_MIN, NodeIdentity.FORMAT));
      }
      if (checksum == null && format >= FORMAT_WITH_CHECKSUM) {
        throw new CorruptFileException("missing checksum");
      }
      return new IdentityFile(file, format, json);
    } catch (JsonProcessingException | IllegalArgumentException e) {
      throw new CorruptFileException(e);
    }
  }

  static StartException corrupt(Path file, Exception cause) {
    return new StartException(file + ": is corrupt; it is not a valid node identity file", cause);
  }

  /** Writes the copy first, so that it is never older than the main file. */
  static void write(Path directory, ObjectNode json) throws IOException {
    ObjectNode checked = json.deepCopy();
    checked.put(CHECKSUM, checksum(json));
    byte[] bytes = (checked.toPrettyString() + "\n").getBytes(StandardCharsets.UTF_8);
    AtomicFiles.replace(directory.resolve(COPY_NAME), bytes);
    AtomicFiles.replace(directory.resolve(NAME), bytes);
  }

  private static String checksum(ObjectNode json) {
    CRC32C crc = new CRC32C();
    crc.update(json.toString().getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }

  private static final class CorruptFileException extends Exception {
    private static final long serialVersionUID = 1;

    CorruptFileException(String message) {
      super(message);
    }

    CorruptFileException(Exception cause) {
      super("invalid JSON or missing field", cause);
    }
  }
}
