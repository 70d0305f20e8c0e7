package dev.funes.store.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.funes.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Encodes a manifest or a list of files: a line with the format and a SHA-256, and then JSON. */
final class BackupDocuments {
  private static final String FORMAT = "funes-backup 1 ";
  private static final int HEADER_BYTES = FORMAT.length() + 65;
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES).build();

  private BackupDocuments() {}

  static byte[] encode(Object value) throws IOException {
    byte[] json = JSON.writeValueAsBytes(value);
    return ByteBuffer.allocate(HEADER_BYTES + json.length).put(header(json)).put(json).array();
  }

  static <T> T decode(String key, byte[] bytes, Class<T> type) throws StoreException {
    int start = Math.min(HEADER_BYTES, bytes.length);
    byte[] json = Arrays.copyOfRange(bytes, start, bytes.length);
    if (!Arrays.equals(header(json), Arrays.copyOf(bytes, start))) {
      throw StoreException.damaged(
          key, "it does not match its checksum, or a newer version of Funes wrote it");
    }
    try {
      return JSON.readValue(json, type);
    } catch (IOException e) {
      throw new StoreException(
          StoreException.Kind.DAMAGED, "object " + key + " is damaged: its content is invalid", e);
    }
  }

  private static byte[] header(byte[] json) {
    return (FORMAT + BackupChunks.hash(json) + "\n").getBytes(US_ASCII);
  }
}
