package dev.funes.schema.xsd;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaType;
import dev.funes.schema.common.BreakingChanges;
import dev.funes.schema.common.ParsedSchema;
import dev.funes.schema.common.RegistrationLimits;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import javax.xml.XMLConstants;
import javax.xml.transform.stream.StreamSource;
import javax.xml.validation.SchemaFactory;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Element;
import org.w3c.dom.ls.DOMImplementationLS;
import org.w3c.dom.ls.LSInput;
import org.xml.sax.SAXException;

/** An XSD 1.0 schema, validated by the JDK. */
public final class XmlSchema extends ParsedSchema {
  /** A parser remembers every name that it has read, so it is replaced after this much input. */
  private static final long PARSER_BYTES_MAX = 256 << 10;

  /** A text up to this size is compiled as it is, so that an error names its line. */
  private static final int VERBATIM_CHARS_MAX = 256 << 10;

  private final String compact;
  private final javax.xml.validation.Schema compiled;
  private final XsdIndex index;
  // The JDK keeps the counters of maxOccurs in the compiled schema, so validations must not
  // overlap.
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable XmlValueReader reader;
  private long readerBytes;

  private XmlSchema(
      String text,
      String canonical,
      String compact,
      Map<String, Schema> references,
      javax.xml.validation.Schema compiled,
      XsdIndex index) {
    super(SchemaType.XSD, text, canonical, references);
    this.compact = compact;
    this.compiled = compiled;
    this.index = index;
  }

  public static Schema parse(String text, Map<String, Schema> references, Map<String, Schema> all) {
    String standalone = XmlInput.withoutExternalDtd(text);
    String compact = XsdCompactor.compact(standalone);
    Element root = XmlInput.document(standalone);
    Map<String, String> documents = new TreeMap<>();
    all.forEach((name, reference) -> documents.put(name, ((XmlSchema) reference).compact));
    var components = new XsdComponents(root, compact.length(), documents);
    if (RegistrationLimits.apply()) {
      XsdAttributes.check(components);
    }
    var index = new XsdIndex(components);
    boolean verbatim = !XmlInput.hasDoctype(text) && text.length() <= VERBATIM_CHARS_MAX;
    var inputs = (DOMImplementationLS) root.getOwnerDocument().getImplementation();
    SchemaFactory factory = SchemaFactory.newDefaultInstance();
    factory.setResourceResolver((type, namespace, publicId, location, base) -> {
      String name = XsdComponents.referenceName(location, namespace, documents);
      if (name == null) {
        return null;
      }
      LSInput input = inputs.createLSInput();
      String document = Objects.requireNonNull(documents.get(name));
      input.setStringData(document);
      input.setSystemId("funes:/" + List.copyOf(documents.values()).indexOf(document));
      return input;
    });
    try {
      factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
      factory.setProperty(XMLConstants.ACCESS_EXTERNAL_DTD, "");
      factory.setProperty(XMLConstants.ACCESS_EXTERNAL_SCHEMA, "");
      factory.setProperty(XmlInput.LOCALE, Locale.ROOT);
      // XsdContent limits the expansion of maxOccurs, and allows large values that only count.
      factory.setProperty("jdk.xml.maxOccurLimit", "0");
      var compiled =
          factory.newSchema(
              new StreamSource(new StringReader(verbatim ? text : compact), "funes:/this"));
      return new XmlSchema(text, XmlInput.canonical(root), compact, references, compiled, index);
    } catch (SAXException e) {
      throw new InvalidSchemaException(
          XmlInput.describe(verbatim ? e : new SAXException(e.getMessage())));
    }
  }

  @Override
  protected long compiledParts() {
    return index.parts();
  }

  @Override
  protected void compare(Schema writer, BreakingChanges problems) {
    problems.add(
        "",
        "different versions of an XSD cannot be compared; set the subject's compatibility to NONE");
  }

  @Override
  public void validate(ByteBuffer value) {
    read(value, false);
  }

  @Override
  public @Nullable Object decode(ByteBuffer value) {
    return read(value, true);
  }

  @Override
  public byte[] fromJson(byte[] xml) {
    validate(ByteBuffer.wrap(xml));
    return xml.clone();
  }

  private @Nullable Object read(ByteBuffer value, boolean build) {
    lock.lock();
    try {
      XmlValueReader current = reader == null ? new XmlValueReader(compiled, index) : reader;
      reader = null;
      Object tree = current.read(value, build);
      readerBytes += value.remaining();
      if (readerBytes < PARSER_BYTES_MAX) {
        reader = current;
      } else {
        readerBytes = 0;
      }
      return tree;
    } finally {
      lock.unlock();
    }
  }
}
