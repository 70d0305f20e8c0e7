package dev.funes.schema.xsd;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SafeText;
import dev.funes.schema.SchemaLimits;
import java.io.IOException;
import java.io.StringReader;
import javax.xml.XMLConstants;
import org.jspecify.annotations.Nullable;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.Locator;
import org.xml.sax.SAXException;
import org.xml.sax.XMLReader;
import org.xml.sax.ext.DefaultHandler2;
import org.xml.sax.ext.Locator2;

/**
 * Writes an XSD without its DOCTYPE, annotations, comments and layout. It also limits what entities
 * and default attributes expand to, before anything builds a tree. One thread uses an instance.
 */
final class XsdCompactor extends DefaultHandler2 {
  private static final int DECLARATIONS_MAX = 200;
  private static final int NODES_MAX = 200_000;

  private final StringBuilder out = new StringBuilder();
  private @Nullable Locator locator;
  private int annotationDepth;
  private int startTagEnd;
  private int declarations;
  private int nodes;
  private long chars;

  private XsdCompactor() {}

  static String compact(String text) {
    var compactor = new XsdCompactor();
    try {
      XMLReader reader = XmlInput.schemaReader();
      reader.setContentHandler(compactor);
      reader.setErrorHandler(compactor);
      reader.setEntityResolver(compactor);
      reader.setProperty("http://xml.org/sax/properties/declaration-handler", compactor);
      reader.parse(new InputSource(new StringReader(text)));
    } catch (SAXException e) {
      throw new InvalidSchemaException(XmlInput.describe(e));
    } catch (IOException e) {
      throw new InvalidSchemaException(SafeText.of(e));
    }
    return compactor.out.toString();
  }

  @Override
  public void setDocumentLocator(Locator locator) {
    this.locator = locator;
  }

  @Override
  public InputSource resolveEntity(String name, String publicId, String base, String systemId) {
    throw new InvalidSchemaException(
        "the DOCTYPE has the external entity "
            + SafeText.brief(systemId)
            + ", but files and URLs are never read");
  }

  @Override
  public void internalEntityDecl(String name, String value) {
    countDeclaration();
  }

  @Override
  public void elementDecl(String name, String model) {
    countDeclaration();
  }

  @Override
  public void attributeDecl(String element, String name, String type, String mode, String value) {
    countDeclaration();
  }

  @Override
  public void processingInstruction(String target, String data) {
    count(1, target.length());
  }

  @Override
  public void startElement(String uri, String localName, String name, Attributes attributes) {
    count(1, name.length());
    for (int i = 0; i < attributes.getLength(); i++) {
      count(1, attributes.getQName(i).length() + attributes.getValue(i).length());
    }
    if (out.isEmpty()) {
      if (locator instanceof Locator2 source && "1.1".equals(source.getXMLVersion())) {
        out.append("<?xml version=\"1.1\"?>");
      }
    } else if (annotationDepth > 0
        || (localName.equals("annotation") && uri.equals(XMLConstants.W3C_XML_SCHEMA_NS_URI))) {
      annotationDepth++;
      return;
    }
    out.append('<').append(name);
    for (int i = 0; i < attributes.getLength(); i++) {
      out.append(' ').append(attributes.getQName(i)).append("=\"");
      escape(attributes.getValue(i));
      out.append('"');
    }
    startTagEnd = out.append('>').length();
  }

  @Override
  public void endElement(String uri, String localName, String name) {
    if (annotationDepth > 0) {
      annotationDepth--;
    } else if (out.length() == startTagEnd) {
      out.insert(startTagEnd - 1, '/');
    } else {
      out.append("</").append(name).append('>');
    }
  }

  @Override
  public void characters(char[] text, int start, int length) {
    count(0, length);
    if (annotationDepth == 0) {
      escape(new String(text, start, length).trim());
    }
  }

  private void escape(String text) {
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (Character.isISOControl(next) || "<>&\"\u2028".indexOf(next) >= 0) {
        out.append("&#").append((int) next).append(';');
      } else {
        out.append(next);
      }
    }
  }

  private void countDeclaration() {
    if (++declarations > DECLARATIONS_MAX) {
      throw new InvalidSchemaException(
          "the DOCTYPE has more than " + DECLARATIONS_MAX + " declarations");
    }
  }

  private void count(int addedNodes, int addedChars) {
    nodes += addedNodes;
    chars += addedChars;
    if (nodes > NODES_MAX) {
      throw new InvalidSchemaException(
          "the schema has more than " + NODES_MAX + " elements and attributes");
    }
    if (chars > SchemaLimits.XSD_BYTES_MAX) {
      throw new InvalidSchemaException(
          "the schema expands to more than " + SchemaLimits.XSD_BYTES_MAX + " characters");
    }
  }
}
