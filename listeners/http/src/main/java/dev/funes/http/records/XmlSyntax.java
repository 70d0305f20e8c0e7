package dev.funes.http.records;

import dev.funes.broker.PrintableText;
import dev.funes.http.web.HttpProblem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.UnsupportedEncodingException;
import java.nio.charset.Charset;
import java.util.Locale;
import java.util.Optional;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParser;
import javax.xml.parsers.SAXParserFactory;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.helpers.DefaultHandler;

/** Checks that a body is well-formed XML. A DTD is rejected, so nothing is loaded or expanded. */
final class XmlSyntax {
  static final int DEPTH_MAX = 1_000;

  private static final int ATTRIBUTES_MAX = 1_000;
  private static final int MESSAGE_LENGTH_MAX = 300;
  private static final String NO_DTD = "http://apache.org/xml/features/disallow-doctype-decl";

  private XmlSyntax() {}

  /**
   * Throws a {@link HttpProblem} that names the position of the first error.
   *
   * @param charset if present, it overrides the XML declaration (RFC 7303)
   */
  static void check(byte[] body, Optional<Charset> charset) {
    InputSource source =
        charset.isPresent()
            ? new InputSource(new StringReader(BodyText.decode(body, charset.get())))
            : new InputSource(new ByteArrayInputStream(body));
    try {
      parser().parse(source, new DefaultHandler());
    } catch (SAXParseException e) {
      throw HttpProblem.invalid(
          "body",
          "the XML is rejected at line %d, column %d: %s"
              .formatted(
                  Math.max(1, e.getLineNumber()), Math.max(1, e.getColumnNumber()), cause(e)));
    } catch (UnsupportedEncodingException e) {
      throw HttpProblem.invalid("body", "the encoding in the XML declaration is not supported");
    } catch (SAXException | IOException e) {
      throw HttpProblem.invalid("body", "the body is not well-formed XML");
    }
  }

  private static String cause(SAXParseException failure) {
    String message = String.valueOf(failure.getMessage());
    if (message.contains(NO_DTD)) {
      return "a DTD (DOCTYPE) is not allowed";
    } else if (message.startsWith("JAXP00010006")) {
      return "more than " + DEPTH_MAX + " levels of nesting";
    } else if (message.startsWith("JAXP00010002")) {
      return "an element has more than " + ATTRIBUTES_MAX + " attributes";
    }
    return PrintableText.of(message.replaceFirst("\\.$", ""), MESSAGE_LENGTH_MAX);
  }

  private static SAXParser parser() {
    try {
      SAXParserFactory factory = SAXParserFactory.newDefaultInstance();
      factory.setFeature(NO_DTD, true);
      SAXParser parser = factory.newSAXParser();
      parser.setProperty("http://apache.org/xml/properties/locale", Locale.ROOT);
      parser.setProperty("jdk.xml.maxElementDepth", DEPTH_MAX);
      parser.setProperty("jdk.xml.elementAttributeLimit", ATTRIBUTES_MAX);
      // Without a DTD, these would only limit the number of escapes such as &amp;.
      parser.setProperty("jdk.xml.maxGeneralEntitySizeLimit", 0);
      parser.setProperty("jdk.xml.totalEntitySizeLimit", 0);
      return parser;
    } catch (ParserConfigurationException | SAXException e) {
      throw new IllegalStateException("the XML parser of the JDK lacks a setting", e);
    }
  }
}
