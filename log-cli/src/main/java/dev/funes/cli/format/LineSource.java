package dev.funes.cli.format;

import com.fasterxml.jackson.core.JsonParser;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads one record per line. The newline is removed and is optional on the last line. {@link
 * LineRules} decides whether to keep a carriage return before it. If a key separator is set, its
 * first occurrence splits the line into key and value; a line without it has no key. A JSON object
 * at the start of the line is never split.
 */
public final class LineSource implements RecordSource {
  /** The maximum batch size. A longer line can never be a valid record. */
  public static final int LINE_BYTES_MAX = RecordBatch.BYTES_MAX;

  private static final int BUFFER_BYTES = 256 * 1024;

  private final InputStream in;
  private final byte @Nullable [] keySeparator;
  private final LineRules rules;
  private byte[] buffer = new byte[BUFFER_BYTES];
  private int from;
  private int to;
  private boolean ended;
  private long lineNumber;

  /** Reads lines from the input; the separator is null when lines have no key. */
  public LineSource(InputStream in, byte @Nullable [] keySeparator, LineRules rules) {
    if (keySeparator != null && keySeparator.length == 0) {
      throw new IllegalArgumentException("the key separator is empty");
    }
    this.in = in;
    this.rules = rules;
    this.keySeparator = keySeparator;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    int searched = from;
    while (true) {
      int newline = indexOfNewline(searched);
      if (lineNumber == 0 && from == 0 && (newline >= 0 || ended)) {
        from = rules.markLength(buffer, to);
      }
      if (newline >= 0) {
        boolean dropsCr =
            newline > from && buffer[newline - 1] == '\r' && !rules.keepsCarriageReturn();
        InputRecord record = record(from, dropsCr ? newline - 1 : newline);
        from = newline + 1;
        return record;
      }
      if (ended) {
        if (from == to) {
          return null;
        }
        if (lineNumber == 0 && indexOf(new byte[] {'\r'}, buffer, from, to - 1) >= 0) {
          rules.foundOnlyCarriageReturns();
        }
        InputRecord record = record(from, to);
        from = to;
        return record;
      }
      int kept = to - from;
      fill();
      searched = from + kept;
    }
  }

  private int indexOfNewline(int searchFrom) {
    byte[] bytes = buffer;
    for (int at = searchFrom; at < to; at++) {
      if (bytes[at] == '\n') {
        return at;
      }
    }
    return -1;
  }

  /** Compacts the buffer, grows it if it is full, and reads once. */
  private void fill() throws IOException {
    if (from > 0) {
      System.arraycopy(buffer, from, buffer, 0, to - from);
      to -= from;
      from = 0;
    }
    if (to > LINE_BYTES_MAX) {
      throw new BadInputException(
          lineNumber + 1, "the line exceeds the limit of " + LINE_BYTES_MAX + " bytes");
    }
    if (to == buffer.length) {
      buffer = Arrays.copyOf(buffer, buffer.length * 2);
    }
    int read = in.read(buffer, to, buffer.length - to);
    if (read < 0) {
      ended = true;
    } else {
      to += read;
    }
  }

  private InputRecord record(int start, int end) throws BadInputException {
    InputRecord record = split(buffer, start, end, keySeparator, ++lineNumber);
    rules.read(record);
    return record;
  }

  /** Creates a record from a byte range, split into key and value if it contains the separator. */
  public static InputRecord split(
      byte[] bytes, int start, int end, byte @Nullable [] separator, long lineNumber) {
    byte[] key = null;
    int valueStart = start;
    if (separator != null) {
      int keyEnd = indexOf(separator, bytes, afterObject(bytes, start, end), end);
      if (keyEnd >= 0) {
        key = Arrays.copyOfRange(bytes, start, keyEnd);
        valueStart = keyEnd + separator.length;
      }
    }
    byte[] value = Arrays.copyOfRange(bytes, valueStart, end);
    return new InputRecord(
        lineNumber, null, InputRecord.NOW, key, value, List.of(), false, Map.of());
  }

  /** Returns where a JSON object at the start ends, or the start if there is none. */
  private static int afterObject(byte[] bytes, int start, int end) {
    if (start == end || bytes[start] != '{') {
      return start;
    }
    try (JsonParser json = JsonStreams.FACTORY.createParser(bytes, start, end - start)) {
      json.nextToken();
      return start + (int) Math.max(0, json.skipChildren().currentLocation().getByteOffset());
    } catch (IOException _) {
      return start;
    }
  }

  private static int indexOf(byte[] separator, byte[] bytes, int start, int end) {
    for (int at = start; at <= end - separator.length; at++) {
      if (bytes[at] == separator[0]
          && Arrays.equals(bytes, at, at + separator.length, separator, 0, separator.length)) {
        return at;
      }
    }
    return -1;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
