package dev.funes.stomp.frame;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.quota.LargeRequests;
import dev.funes.gateway.GatewayLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.stomp.StompCommand;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Splits a byte stream into frames, one at a time, and examines each byte once.
 *
 * <p>Netty's decoder is not used because it loses data: it drops a header that has a colon in its
 * value, such as a password, and corrupts characters of four bytes in UTF-8.
 */
public final class FrameReader {
  /** Of the command and all headers of a frame. */
  public static final int HEAD_BYTES_MAX = 64 << 10;

  public static final int HEADERS_MAX = 256;

  private static final int OVERHEAD_BYTES = 128;
  private static final int READ_BYTES_MAX = 64 << 10;
  private static final byte[] EMPTY = new byte[0];

  private byte[] bytes = EMPTY;
  private boolean unescapes = true;
  private int start;
  private int end;

  /** This many bytes from the start do not contain the delimiter that comes next. */
  private int examined;

  // The frame that is being read.
  private @Nullable StompCommand command;
  private Map<String, String> headers = new LinkedHashMap<>();
  private int headerCount;
  private int headBytes;
  private boolean inBody;
  private long declaredBytes = Integer.MAX_VALUE;

  /** In STOMP 1.0, a backslash is an ordinary character. */
  public void use(StompVersion agreed) {
    unescapes = agreed != StompVersion.V1_0;
  }

  /** Copies and releases the buffer. */
  public void add(ByteBuf input) {
    int length = input.readableBytes();
    if (length > bytes.length - end) {
      int unread = end - start;
      // A body of known size needs no spare room.
      long grown = Math.min(unread * 3L / 2, declaredBytes + READ_BYTES_MAX);
      resize((int) Math.max(unread + length, grown));
    }
    input.readBytes(bytes, end, length).release();
    end += length;
  }

  private void resize(int capacityBytes) {
    bytes = Arrays.copyOfRange(bytes, start, start + capacityBytes);
    end -= start;
    start = 0;
  }

  /** Returns null until a frame is complete. After an exception, the stream cannot be read. */
  public @Nullable ClientFrame read(int bodyBytesMax) {
    while (!inBody && readLine()) {}
    byte[] body = inBody ? readBody(bodyBytesMax) : null;
    if (start == end) {
      clear();
    }
    if (body == null) {
      return null;
    }
    var frame =
        new ClientFrame(
            Objects.requireNonNull(command), headers, body, headHeapBytes() + body.length);
    command = null;
    headers = new LinkedHashMap<>();
    headerCount = 0;
    headBytes = 0;
    inBody = false;
    declaredBytes = Integer.MAX_VALUE;
    return frame;
  }

  /** The {@code receipt} header of the incomplete frame, as far as it has been read. */
  public @Nullable String receipt() {
    return headers.get("receipt");
  }

  /**
   * The size of the incomplete frame's body; 0 if its headers are incomplete too. A body without a
   * {@code content-length} counts as the limit once it is large.
   */
  public long incomingBodyBytes(int bodyBytesMax) {
    if (!inBody) {
      return 0;
    }
    String declared = headers.get("content-length");
    if (declared != null) {
      return contentLength(declared);
    }
    return end - start < LargeRequests.BYTES_MIN ? end - start : bodyBytesMax;
  }

  public long heapBytes() {
    return bytes.length + (command == null ? 0L : headHeapBytes());
  }

  /** Discards unread input. */
  public void clear() {
    bytes = EMPTY;
    start = 0;
    end = 0;
    examined = 0;
  }

  private int headHeapBytes() {
    return headBytes + OVERHEAD_BYTES * (headerCount + 1);
  }

  private boolean readLine() {
    int lineEnd = find('\n');
    int length = (lineEnd < 0 ? end : lineEnd) - start;
    GatewayLimits.require(
        "the bytes of a frame's headers", (long) headBytes + length, HEAD_BYTES_MAX);
    if (lineEnd < 0) {
      return false;
    }
    if (bytes[lineEnd] == 0) {
      throw StompRejections.invalid("a frame needs a command, and an empty line after its headers");
    }
    String line = text(length > 0 && bytes[lineEnd - 1] == '\r' ? length - 1 : length);
    consume(length + 1);
    if (line.isEmpty()) {
      inBody = command != null; // Between frames, an empty line is a heartbeat.
      return true;
    }
    headBytes += length + 1;
    if (command == null) {
      command = command(line);
    } else {
      addHeader(line);
    }
    return true;
  }

  private static StompCommand command(String line) {
    try {
      return StompCommand.valueOf(line);
    } catch (IllegalArgumentException e) {
      throw StompRejections.invalid(
          line.startsWith("\uFEFF")
              ? "a frame must not start with a byte order mark"
              : "unknown command " + StompRejections.quoted(line));
    }
  }

  /** The errors do not quote the line, which could hold a password. */
  private void addHeader(String line) {
    GatewayLimits.require("the headers of a frame", ++headerCount, HEADERS_MAX);
    int colon = line.indexOf(':');
    if (colon <= 0) {
      throw StompRejections.invalid(
          "header %d must have the form name:value".formatted(headerCount));
    }
    headers.putIfAbsent(unescape(line.substring(0, colon)), unescape(line.substring(colon + 1)));
  }

  private String unescape(String text) {
    if (command == StompCommand.CONNECT || !unescapes || text.indexOf('\\') < 0) {
      return text;
    }
    StringBuilder plain = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next == '\\') {
        int escape = ++i < text.length() ? "cnr\\".indexOf(text.charAt(i)) : -1;
        if (escape < 0) {
          throw StompRejections.invalid(
              "header %d has an undefined escape sequence".formatted(headerCount));
        }
        next = ":\n\r\\".charAt(escape);
      }
      plain.append(next);
    }
    return plain.toString();
  }

  private byte @Nullable [] readBody(int bytesMax) {
    String declared = headers.get("content-length");
    long length;
    if (declared == null) {
      int nul = find('\0');
      length = (long) (nul < 0 ? end : nul) - start;
    } else {
      length = contentLength(declared);
      declaredBytes = length;
    }
    GatewayLimits.require("the bytes of a frame's body", length, bytesMax);
    if (length >= end - start) {
      return null;
    }
    int bodyEnd = start + (int) length;
    if (bytes[bodyEnd] != 0) {
      throw StompRejections.invalid(
          "the body is longer than its content-length, which counts bytes");
    }
    byte[] body = Arrays.copyOfRange(bytes, start, bodyEnd);
    consume(body.length + 1);
    if (body.length >= LargeRequests.BYTES_MIN) {
      resize(end - start); // The next frame may have to wait for its memory.
    }
    return body;
  }

  private static long contentLength(String text) {
    if (text.isEmpty() || text.length() > 18 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
      throw StompRejections.invalid(
          "content-length must be a number, was " + StompRejections.quoted(text));
    }
    return Long.parseLong(text);
  }

  /** Returns the index of the delimiter or of a NUL, whichever comes first; -1 without either. */
  private int find(char delimiter) {
    for (int i = start + examined; i < end; i++) {
      if (bytes[i] == delimiter || bytes[i] == 0) {
        return i;
      }
    }
    examined = end - start;
    return -1;
  }

  private void consume(int length) {
    start += length;
    examined = 0;
  }

  private String text(int length) {
    if (!ByteBufUtil.isText(Unpooled.wrappedBuffer(bytes, start, length), UTF_8)) {
      throw StompRejections.invalid("the command and headers of a frame must be UTF-8");
    }
    return new String(bytes, start, length, UTF_8);
  }
}
