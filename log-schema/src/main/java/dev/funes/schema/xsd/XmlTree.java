package dev.funes.schema.xsd;

import dev.funes.schema.LimitException;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.common.JsonOutput;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.xml.XMLConstants;
import javax.xml.validation.TypeInfoProvider;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.TypeInfo;
import org.xml.sax.Attributes;
import org.xml.sax.helpers.DefaultHandler;

/** Builds the JSON tree of the root element of one validated XML value. */
final class XmlTree extends DefaultHandler {
  private static final int DERIVED =
      TypeInfo.DERIVATION_RESTRICTION | TypeInfo.DERIVATION_EXTENSION;

  private static final class Open {
    final String name;
    final Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    final Map<String, List<@Nullable Object>> children = new LinkedHashMap<>();
    final StringBuilder text = new StringBuilder();
    boolean nil;

    Open(String name) {
      this.name = name;
    }
  }

  private final TypeInfoProvider types;
  private final XsdIndex index;
  private final Deque<Open> path = new ArrayDeque<>();
  private @Nullable Object result;
  private long totalChars;
  private int totalAttributes;

  XmlTree(TypeInfoProvider types, XsdIndex index) {
    this.types = types;
    this.index = index;
  }

  @Nullable Object result() {
    return result;
  }

  @Override
  public void startElement(String uri, String name, String qname, Attributes attributes) {
    var open = new Open(name);
    for (int i = 0; i < attributes.getLength(); i++) {
      String value = attributes.getValue(i);
      count(1, attributes.getLocalName(i).length() + value.length());
      if (!attributes.getURI(i).equals(XMLConstants.W3C_XML_SCHEMA_INSTANCE_NS_URI)) {
        open.fields.put(
            "@" + attributes.getLocalName(i), scalar(value, types.getAttributeTypeInfo(i)));
      } else if (attributes.getLocalName(i).equals("nil")) {
        open.nil = value.strip().matches("true|1");
      }
    }
    path.push(open);
  }

  @Override
  public void characters(char[] chars, int start, int length) {
    count(0, length);
    path.element().text.append(chars, start, length);
  }

  @Override
  public void endElement(String uri, String name, String qname) {
    Open open = path.pop();
    open.children.forEach((child, values) ->
        open.fields.put(
            child,
            values.size() > 1 || index.repeats(open.name, child) ? values : values.getFirst()));
    String text = open.text.toString();
    TypeInfo type = types.getElementTypeInfo();
    result = open.fields;
    if (open.nil) {
      result = null;
    } else if (open.fields.isEmpty() && (!text.isBlank() || is(type, "anySimpleType"))) {
      result = scalar(text, type);
    } else if (!text.isBlank()) {
      open.fields.put("#text", scalar(text, type));
    }
    if (!path.isEmpty()) {
      path.element().children.computeIfAbsent(name, _ -> new ArrayList<>()).add(result);
    }
  }

  /** The validator adds the defaults of the schema, so a tree can be far larger than its value. */
  private void count(int attributes, int chars) {
    totalAttributes += attributes;
    totalChars += chars;
    if (totalAttributes > SchemaLimits.ITEMS_MAX || totalChars > SchemaLimits.JSON_CHARS_MAX) {
      throw new LimitException(
          "with its defaults, the value has more than %d attributes or %d characters"
              .formatted(SchemaLimits.ITEMS_MAX, SchemaLimits.JSON_CHARS_MAX));
    }
  }

  private static Object scalar(String text, @Nullable TypeInfo type) {
    String token = text.strip();
    if (token.isEmpty() || token.length() > SchemaLimits.NUMBER_CHARS_MAX) {
      return text;
    } else if (is(type, "integer")) {
      return JsonOutput.integer(new BigDecimal(token));
    } else if (is(type, "decimal")) {
      return new BigDecimal(token);
    } else if (is(type, "double") || is(type, "float")) {
      return Double.valueOf(token.replace("INF", "Infinity"));
    }
    return is(type, "boolean") ? Boolean.valueOf(token.matches("true|1")) : text;
  }

  private static boolean is(@Nullable TypeInfo type, String builtIn) {
    return type != null && type.isDerivedFrom(XMLConstants.W3C_XML_SCHEMA_NS_URI, builtIn, DERIVED);
  }
}
