package dev.funes.schema.xsd;

import dev.funes.schema.common.WorkBudget;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Element;

/**
 * Limits the attributes that the types of an XSD inherit. The JDK copies them into each type, and
 * compares each one with those before it. One thread uses an instance.
 */
final class XsdAttributes {
  private static final int COMPARISONS_PER_STEP = 256;

  private final XsdComponents components;
  private final WorkBudget budget = WorkBudget.forSchema();

  private XsdAttributes(XsdComponents components) {
    this.components = components;
  }

  static void check(XsdComponents components) {
    var attributes = new XsdAttributes(components);
    for (Element element : components.all()) {
      if (List.of("complexType", "attributeGroup").contains(element.getLocalName())) {
        long count = attributes.count(element, Collections.newSetFromMap(new IdentityHashMap<>()));
        attributes.budget.spend(count * count / COMPARISONS_PER_STEP);
      }
    }
  }

  private long count(@Nullable Element element, Set<Element> visited) {
    if (element == null || element.getLocalName().equals("simpleType") || !visited.add(element)) {
      return 0;
    }
    long count =
        count(components.find("type", element, element.getAttribute("base")), visited)
            + count(
                components.find("attributeGroup", element, element.getAttribute("ref")), visited);
    for (Element child : XmlInput.children(element)) {
      budget.spend(1);
      count +=
          switch (child.getLocalName()) {
            case "attribute" -> 1;
            case "attributeGroup", "complexContent", "simpleContent", "extension", "restriction" ->
                count(child, visited);
            default -> 0;
          };
    }
    return count;
  }
}
