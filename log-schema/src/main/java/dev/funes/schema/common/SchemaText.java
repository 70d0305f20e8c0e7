package dev.funes.schema.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SchemaLimits;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.UnsupportedCharsetException;
import java.util.regex.Pattern;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;

/** Turns a schema as an editor saved it into clean text. */
public final class SchemaText {
  private static final Pattern XML_ENCODING =
      Pattern.compile("\\A(<\\?xml\\s[^>]{0,100}?encoding\\s*=\\s*[\"'])([\\w.:-]+)");

  private SchemaText() {}

  /** The JDK's parser names the encoding, as the XML specification defines it. */
  public static String ofXml(byte[] file) {
    if (file.length > 2 * SchemaLimits.XSD_BYTES_MAX) {
      throw tooLarge(SchemaLimits.XSD_BYTES_MAX);
    }
    try {
      // Creating the reader reads no more than the XML declaration.
      String encoding =
          XMLInputFactory.newDefaultFactory()
              .createXMLStreamReader(new ByteArrayInputStream(file))
              .getEncoding();
      String text =
          clean(
              Charset.forName(encoding).newDecoder().decode(ByteBuffer.wrap(file)).toString(),
              SchemaLimits.XSD_BYTES_MAX);
      if (!text.startsWith("<")) {
        throw notXml();
      }
      return text;
    } catch (XMLStreamException | CharacterCodingException | UnsupportedCharsetException _) {
      throw notXml();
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

  private static InvalidSchemaException notXml() {
    return new InvalidSchemaException(
        "the schema is not XML in the encoding that it declares; save it as UTF-8, with encoding=\"UTF-8\"");
  }

  private static InvalidSchemaException tooLarge(int bytesMax) {
    return new InvalidSchemaException("the schema is larger than " + bytesMax + " bytes");
  }
}
