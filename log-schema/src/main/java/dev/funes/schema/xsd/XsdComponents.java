package dev.funes.schema.xsd;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SafeText;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.common.ReferenceCollector;
import dev.funes.schema.common.RegistrationLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.xml.XMLConstants;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Document;
import org.w3c.dom.Element;

/** The declarations of an XSD and of the documents that it includes and imports. */
final class XsdComponents {
  /** Every declaration repeats it. The JDK accepts no longer namespace in a value. */
  private static final int NAMESPACE_CHARS_MAX = 1000;

  private final Map<String, String> references;
  // The first name of each namespace and text. Relative paths give one document several names.
  private final Set<List<String>> loaded = new HashSet<>();
  private final Map<String, Element> globals = new HashMap<>();
  private final List<Element> all = new ArrayList<>();
  // Documents without a target namespace take that of the document that includes them.
  private final IdentityHashMap<Document, String> adopted = new IdentityHashMap<>();
  private long chars;

  XsdComponents(Element root, int rootChars, Map<String, String> references) {
    this.references = references;
    count(rootChars);
    add(root, "");
  }

  /** The reference that an import or include names, or null if it names only a namespace. */
  static @Nullable String referenceName(
      @Nullable String location, @Nullable String namespace, Map<String, String> references) {
    if (location == null || location.isEmpty()) {
      return namespace != null && references.containsKey(namespace) ? namespace : null;
    }
    if (!references.containsKey(location)) {
      throw ReferenceCollector.missing("the schemaLocation", location);
    }
    return location;
  }

  /** Every element of every document. */
  List<Element> all() {
    return all;
  }

  /** The global declaration of a kind (type, element, group or attribute) that a QName names. */
  @Nullable Element find(String kind, Element context, String qname) {
    String name = qname.strip();
    int colon = name.indexOf(':');
    String namespace = context.lookupNamespaceURI(colon < 0 ? null : name.substring(0, colon));
    if (namespace == null) {
      namespace = adopted.getOrDefault(context.getOwnerDocument(), "");
    }
    return globals.get(kind + " " + namespace + " " + name.substring(colon + 1));
  }

  private void add(Element root, String includedInto) {
    if (!root.getLocalName().equals("schema")
        || !XMLConstants.W3C_XML_SCHEMA_NS_URI.equals(root.getNamespaceURI())) {
      throw new InvalidSchemaException(
          "the root element must be schema in the namespace " + XMLConstants.W3C_XML_SCHEMA_NS_URI);
    }
    String namespace = root.getAttribute("targetNamespace").strip();
    if (namespace.isEmpty()) {
      namespace = includedInto;
      adopted.put(root.getOwnerDocument(), namespace);
    }
    if (namespace.length() > NAMESPACE_CHARS_MAX && RegistrationLimits.apply()) {
      throw new InvalidSchemaException(
          "the targetNamespace is longer than " + NAMESPACE_CHARS_MAX + " characters");
    }
    for (Element child : XmlInput.children(root)) {
      String kind = child.getLocalName().replaceFirst("^(simple|complex)Type$", "type");
      String name = child.getAttribute("name").strip();
      switch (kind) {
        case "redefine" -> throw new InvalidSchemaException("redefine is not supported");
        case "include" -> load(child, namespace, namespace);
        case "import" -> load(child, child.getAttribute("namespace").strip(), "");
        default -> {
          if (globals.put(kind + " " + namespace + " " + name, child) != null) {
            throw new InvalidSchemaException(
                "the " + kind + " " + SafeText.brief(name) + " is declared twice");
          }
          collect(child);
        }
      }
    }
  }

  private void load(Element link, String namespace, String includedInto) {
    String name = referenceName(link.getAttribute("schemaLocation").strip(), namespace, references);
    if (name == null) {
      return;
    }
    String text = Objects.requireNonNull(references.get(name));
    if (loaded.add(List.of(namespace, text))) {
      count(text.length());
      add(XmlInput.document(text), includedInto);
    }
  }

  private void count(int added) {
    chars += added;
    if (chars > SchemaLimits.TOTAL_BYTES_MAX) {
      throw new InvalidSchemaException(
          "without annotations, the schema and the included documents are larger than "
              + SchemaLimits.TOTAL_BYTES_MAX
              + " bytes");
    }
  }

  private void collect(Element element) {
    all.add(element);
    XmlInput.children(element).forEach(this::collect);
  }
}
