package dev.funes.schema.common;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SchemaLimits;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns a schema as an editor saved it into clean text. */
public final class SchemaText {
  private static final Pattern XML_ENCODING =
      Pattern.compile("\\A(<\\?xml\\s[^>]{0,100}?encoding\\s*=\\s*[\"'])([\\w.:-]+)");

  private SchemaText() {}

  public static String decode(byte[] file) {
    if (file.length > 2 * SchemaLimits.XSD_BYTES_MAX) {
      throw tooLarge(SchemaLimits.XSD_BYTES_MAX);
    }
    Charset charset = charsetOf(file);
    try {
      return clean(
          charset.newDecoder().decode(ByteBuffer.wrap(file)).toString(),
          SchemaLimits.XSD_BYTES_MAX);
    } catch (CharacterCodingException e) {
      throw new InvalidSchemaException("the schema is not valid " + charset + "; save it as UTF-8");
    }
  }

  public static String clean(String text) {
    return clean(text, SchemaLimits.SCHEMA_BYTES_MAX);
  }

  public static String clean(String text, int bytesMax) {
    if (text.length() > 2 * bytesMax) {
      throw tooLarge(bytesMax);
    }
    String clean =
        text.replaceFirst("\\A[\\uFEFF\\s]+", "").replace("\r\n", "\n").replace('\r', '\n');
    if (clean.isEmpty()) {
      throw new InvalidSchemaException("the schema is empty");
    }
    // The text is stored and served in UTF-8, whatever the file was.
    clean = XML_ENCODING.matcher(clean).replaceFirst("$1UTF-8");
    if (!UTF_8.newEncoder().canEncode(clean)) {
      throw new InvalidSchemaException("the schema has an unpaired surrogate character");
    }
    if (clean.getBytes(UTF_8).length > bytesMax) {
      throw tooLarge(bytesMax);
    }
    return clean;
  }

  private static Charset charsetOf(byte[] file) {
    String start = new String(file, 0, Math.min(file.length, 200), ISO_8859_1);
    // Without a byte order mark, the zero bytes of the first character show the encoding.
    if (start.matches("(?s)(\\xFF\\xFE|[^\\x00]\\x00)\\x00\\x00.*")) {
      return Charset.forName("UTF-32LE");
    } else if (start.startsWith("\0\0")) {
      return Charset.forName("UTF-32BE");
    } else if (start.matches("(?s)(\\xFF\\xFE|[^\\x00]\\x00).*")) {
      return Charset.forName("UTF-16LE");
    } else if (start.matches("(?s)(\\xFE\\xFF|\\x00).*")) {
      return Charset.forName("UTF-16BE");
    }
    Matcher declared = XML_ENCODING.matcher(start);
    // A declaration that can be read as ASCII is not in UTF-16, even if it says so.
    if (!declared.find() || declared.group(2).toUpperCase(Locale.ROOT).startsWith("UTF")) {
      return UTF_8;
    }
    try {
      return Charset.forName(declared.group(2));
    } catch (IllegalArgumentException e) {
      throw new InvalidSchemaException("the encoding " + declared.group(2) + " is not supported");
    }
  }

  private static InvalidSchemaException tooLarge(int bytesMax) {
    return new InvalidSchemaException("the schema is larger than " + bytesMax + " bytes");
  }
}
