package dev.funes.schema.xsd;

import com.fasterxml.jackson.databind.node.TextNode;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SafeText;
import dev.funes.schema.SchemaLimits;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParserFactory;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.Text;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.XMLReader;
import org.xml.sax.helpers.DefaultHandler;

/** Creates XML parsers that open no file. Only a schema may have a DOCTYPE. */
final class XmlInput {
  static final String LOCALE = "http://apache.org/xml/properties/locale";

  private static final int LANGUAGE_CHARS_MAX = 100;
  private static final String NO_DOCTYPE = "http://apache.org/xml/features/disallow-doctype-decl";

  /** The start of a document up to the name in its DOCTYPE, and the id of its external DTD. */
  private static final Pattern DOCTYPE =
      Pattern.compile(
          "(?s)(?>\\s+|<\\?.*?\\?>|<!--.*?-->)*+<!DOCTYPE\\s++[^\\s\\[>]++((?:\\s++(?:PUBLIC|SYSTEM)(?:\\s++(?:\"[^\"]*+\"|'[^']*+')){1,2})?)");

  private static final Map<String, String> DOCTYPE_LIMITS =
      Map.of(
          XMLConstants.ACCESS_EXTERNAL_DTD,
          "",
          "jdk.xml.entityExpansionLimit",
          "10000",
          "jdk.xml.totalEntitySizeLimit",
          "1000000");

  private XmlInput() {}

  static boolean hasDoctype(String text) {
    return DOCTYPE.matcher(text).lookingAt();
  }

  /** A parser that only skips an external DTD drops undeclared entities without an error. */
  static String withoutExternalDtd(String text) {
    Matcher doctype = DOCTYPE.matcher(text);
    return doctype.lookingAt()
        ? text.substring(0, doctype.start(1))
            + doctype.group(1).replaceAll("[^\n]", "")
            + text.substring(doctype.end(1))
        : text;
  }

  /** Reports namespace declarations as attributes. */
  static XMLReader schemaReader() throws SAXException {
    XMLReader reader = reader();
    reader.setFeature(NO_DOCTYPE, false);
    reader.setFeature("http://xml.org/sax/features/namespace-prefixes", true);
    reader.setProperty("jdk.xml.maxElementDepth", String.valueOf(SchemaLimits.DEPTH_MAX));
    for (var limit : DOCTYPE_LIMITS.entrySet()) {
      reader.setProperty(limit.getKey(), limit.getValue());
    }
    return reader;
  }

  /** Parses a schema that {@link XsdCompactor} has accepted or written. */
  static Element document(String text) {
    try {
      var factory = DocumentBuilderFactory.newDefaultNSInstance();
      DOCTYPE_LIMITS.forEach(factory::setAttribute);
      factory.setAttribute("jdk.xml.maxElementDepth", String.valueOf(SchemaLimits.DEPTH_MAX));
      factory.setAttribute(LOCALE, Locale.ROOT);
      factory.setCoalescing(true);
      factory.setIgnoringComments(true);
      var builder = factory.newDocumentBuilder();
      builder.setErrorHandler(new DefaultHandler());
      Element root = builder.parse(new InputSource(new StringReader(text))).getDocumentElement();
      checkLanguages(root);
      return root;
    } catch (SAXException e) {
      throw new InvalidSchemaException(describe(e));
    } catch (IOException | ParserConfigurationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The JDK checks a language tag in quadratic time. */
  private static void checkLanguages(Element element) {
    if (element.getAttributeNS(XMLConstants.XML_NS_URI, "lang").length() > LANGUAGE_CHARS_MAX) {
      throw new InvalidSchemaException(
          "xml:lang is longer than " + LANGUAGE_CHARS_MAX + " characters");
    }
    for (Node node = element.getFirstChild(); node != null; node = node.getNextSibling()) {
      if (node instanceof Element child) {
        checkLanguages(child);
      }
    }
  }

  static XMLReader reader() throws SAXException {
    try {
      var factory = SAXParserFactory.newDefaultNSInstance();
      factory.setFeature(NO_DOCTYPE, true);
      XMLReader reader = factory.newSAXParser().getXMLReader();
      reader.setProperty(LOCALE, Locale.ROOT);
      return reader;
    } catch (ParserConfigurationException e) {
      throw new IllegalStateException(e);
    }
  }

  static String describe(SAXException failure) {
    String text = String.valueOf(failure.getMessage());
    String cause =
        text.startsWith("DOCTYPE is disallowed")
            ? "a DOCTYPE is not allowed"
            : SafeText.sentence(text.replaceFirst("^[\\w.-]+: ", ""));
    return failure instanceof SAXParseException at && at.getLineNumber() > 0
        ? cause + " (line " + at.getLineNumber() + ")"
        : cause;
  }

  /** The children that belong to the schema language, without annotations. */
  static List<Element> children(Element parent) {
    List<Element> children = new ArrayList<>();
    for (Node node = parent.getFirstChild(); node != null; node = node.getNextSibling()) {
      if (node instanceof Element child && !child.getLocalName().equals("annotation")) {
        children.add(child);
      }
    }
    return children;
  }

  /** The document without comments and layout, and with sorted attributes. */
  static String canonical(Element root) {
    var text = new StringBuilder();
    canonical(root, text);
    return text.toString();
  }

  private static void canonical(Element element, StringBuilder text) {
    var attributes = element.getAttributes();
    text.append('<').append(element.getTagName());
    IntStream.range(0, attributes.getLength())
        .mapToObj(i ->
            " "
                + attributes.item(i).getNodeName()
                + "="
                + TextNode.valueOf(attributes.item(i).getNodeValue()))
        .sorted()
        .forEach(text::append);
    text.append('>');
    for (Node node = element.getFirstChild(); node != null; node = node.getNextSibling()) {
      if (node instanceof Element child) {
        canonical(child, text);
      } else if (node instanceof Text words && !words.getData().isBlank()) {
        text.append(TextNode.valueOf(words.getData().strip().replaceAll("\\s+", " ")));
      }
    }
    text.append("</>");
  }
}
