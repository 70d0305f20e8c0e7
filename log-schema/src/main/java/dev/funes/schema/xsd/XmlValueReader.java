package dev.funes.schema.xsd;

import dev.funes.schema.InvalidValueException;
import dev.funes.schema.SafeText;
import dev.funes.schema.common.WorkBudget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import javax.xml.XMLConstants;
import javax.xml.validation.ValidatorHandler;
import org.jspecify.annotations.Nullable;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.helpers.XMLFilterImpl;

/**
 * Passes XML values from the parser to the validator, and pays for each event before the validator
 * sees it. One thread at a time may use it, and not after it has failed.
 */
final class XmlValueReader extends XMLFilterImpl {
  private static final int KEY_COMPARISONS_PER_STEP = 64;

  private record Open(
      String name, String declaredType, Map<String, Integer> childCounts, int index) {}

  private final XsdIndex index;
  private final ValidatorHandler validator;
  private final List<Open> path = new ArrayList<>();
  private final StringBuilder text = new StringBuilder();
  private WorkBudget budget = WorkBudget.forValue(0);
  private int elements;

  XmlValueReader(javax.xml.validation.Schema schema, XsdIndex index) {
    this.index = index;
    this.validator = schema.newValidatorHandler();
    try {
      validator.setProperty(XMLConstants.ACCESS_EXTERNAL_DTD, "");
      validator.setProperty(XMLConstants.ACCESS_EXTERNAL_SCHEMA, "");
      validator.setProperty(XmlInput.LOCALE, Locale.ROOT);
      setParent(XmlInput.reader());
    } catch (SAXException e) {
      throw new IllegalStateException(e);
    }
    setContentHandler(validator);
  }

  @Nullable Object read(ByteBuffer value, boolean build) {
    budget = WorkBudget.forValue(value.remaining());
    elements = 0;
    byte[] bytes = new byte[value.remaining()];
    value.slice().get(bytes);
    XmlTree tree = build ? new XmlTree(validator.getTypeInfoProvider(), index) : null;
    validator.setContentHandler(tree);
    try {
      parse(new InputSource(new ByteArrayInputStream(bytes)));
    } catch (SAXException e) {
      throw located(new InvalidValueException(XmlInput.describe(e)));
    } catch (IOException e) {
      throw new InvalidValueException(
          "the encoding of the XML is invalid or not supported: " + SafeText.of(e));
    }
    validator.setContentHandler(null);
    return tree == null ? null : tree.result();
  }

  private InvalidValueException located(InvalidValueException cause) {
    InvalidValueException problem = cause;
    for (int i = path.size() - 1; i > 0; i--) {
      Open open = path.get(i);
      problem =
          (index.repeats(path.get(i - 1).name(), open.name()) ? problem.at(open.index()) : problem)
              .in(open.name());
    }
    return problem;
  }

  @Override
  public void startElement(String uri, String name, String qname, Attributes attributes)
      throws SAXException {
    budget.item(path.size());
    if (index.hasKeys()) {
      budget.spend(++elements / KEY_COMPARISONS_PER_STEP);
    }
    for (int i = 0; i < attributes.getLength(); i++) {
      budget.item(path.size());
      index.charge("attribute", attributes.getLocalName(i), attributes.getValue(i), budget);
    }
    String type =
        Objects.requireNonNullElse(
            attributes.getValue(XMLConstants.W3C_XML_SCHEMA_INSTANCE_NS_URI, "type"), "");
    int position =
        path.isEmpty() ? 0 : path.getLast().childCounts().merge(name, 1, Integer::sum) - 1;
    path.add(
        new Open(name, type.substring(type.indexOf(':') + 1).strip(), new HashMap<>(), position));
    text.setLength(0);
    super.startElement(uri, name, qname, attributes);
  }

  @Override
  public void characters(char[] chars, int start, int length) throws SAXException {
    text.append(chars, start, length);
    super.characters(chars, start, length);
  }

  @Override
  public void endElement(String uri, String name, String qname) throws SAXException {
    index.charge("element", name, text, budget);
    index.charge("type", path.getLast().declaredType(), text, budget);
    text.setLength(0);
    super.endElement(uri, name, qname);
    path.removeLast();
  }

  @Override
  public void fatalError(SAXParseException e) throws SAXException {
    throw e;
  }
}
