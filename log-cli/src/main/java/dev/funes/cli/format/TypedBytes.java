package dev.funes.cli.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Carries the bytes of a command-line argument in a string, without loss.
 *
 * <p>Valid UTF-8 becomes its characters. Any other byte becomes an unpaired surrogate from U+DC80
 * to U+DCFF, which valid UTF-8 never yields. Python's {@code surrogateescape} does the same.
 */
public final class TypedBytes {
  /** The charset that the JVM uses for arguments, file names and the environment. */
  public static final Charset PLATFORM =
      Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), UTF_8);

  private static final int ESCAPE_BASE = 0xDC00;

  private TypedBytes() {}

  /** Returns the string that stands for these bytes. */
  public static String decode(byte[] bytes) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    while (decoder.decode(in, out, true).isError()) {
      out.put((char) (ESCAPE_BASE + Byte.toUnsignedInt(in.get())));
    }
    return out.flip().toString();
  }

  /** Returns the bytes that were typed. */
  public static byte[] encode(String argument) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(argument.length());
    int from = 0;
    for (int at = 0; at < argument.length(); at++) {
      if (isEscape(argument, at)) {
        out.writeBytes(argument.substring(from, at).getBytes(UTF_8));
        out.write(argument.charAt(at) - ESCAPE_BASE);
        from = at + 1;
      }
    }
    out.writeBytes(argument.substring(from).getBytes(UTF_8));
    return out.toByteArray();
  }

  /**
   * Returns an argument that must be text, such as a name or a filter.
   *
   * @throws IllegalArgumentException if its bytes are not UTF-8
   */
  public static String requireText(String argument) {
    StringBuilder shown = new StringBuilder();
    for (int at = 0; at < argument.length(); at++) {
      char c = argument.charAt(at);
      shown.append(isEscape(argument, at) ? "\\x%02X".formatted(c - ESCAPE_BASE) : c);
    }
    if (shown.length() != argument.length()) {
      throw new IllegalArgumentException("'" + shown + "' is not valid UTF-8");
    }
    return argument;
  }

  /** Returns the string that the JVM passes to the system as these bytes, or null if none does. */
  public static @Nullable String forPlatform(byte[] bytes) {
    String text = new String(bytes, PLATFORM);
    return Arrays.equals(text.getBytes(PLATFORM), bytes) ? text : null;
  }

  /** Returns the path whose name has the bytes that were typed. */
  public static Path path(String argument) {
    byte[] bytes = encode(argument);
    String name = forPlatform(bytes);
    if (name != null) {
      return Path.of(name);
    }
    // A file URI is the only way to give the JDK a name as bytes. It is always absolute.
    StringBuilder uri = new StringBuilder("file:///");
    for (byte b : bytes) {
      if (b != '/') {
        uri.append("%%%02X".formatted(b));
      } else if (uri.charAt(uri.length() - 1) != '/') {
        uri.append('/');
      }
    }
    Path absolute = Path.of(URI.create(uri.toString()));
    return bytes[0] == '/' ? absolute : absolute.subpath(0, absolute.getNameCount());
  }

  private static boolean isEscape(String text, int at) {
    int value = text.charAt(at) - ESCAPE_BASE;
    return value >= 0x80
        && value <= 0xFF
        && (at == 0 || !Character.isHighSurrogate(text.charAt(at - 1)));
  }
}
