package dev.funes.schema.xsd;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.common.RegexTree;
import dev.funes.schema.common.WorkBudget;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.w3c.dom.Element;

/**
 * What validation needs to know about an XSD beyond the JDK's API: the cost of checking a text, and
 * which elements repeat. It goes by local names, so declarations with the same name share their
 * costs. It is not changed after its construction.
 */
final class XsdIndex {
  private static final int UNION_MEMBERS_MAX = 200;
  private static final int STEPS_PER_PART = 16;

  /** The only built-in type that the JDK checks with a pattern. */
  private static final XsdPattern LANGUAGE =
      new XsdPattern(RegexTree.parse("[a-zA-Z]{1,8}(-[a-zA-Z0-9]{1,8})*", true), new HashMap<>());

  /** The facets that a text may be checked against. A pattern is listed once for each use. */
  private static final class Facets {
    final List<XsdPattern> patterns = new ArrayList<>();
    int count;
    int members;
    boolean list;
  }

  private final Map<String, List<Facets>> facets = new HashMap<>();
  private final Map<String, Set<String>> repeated = new HashMap<>();
  private final boolean hasKeys;
  private final long parts;

  XsdIndex(XsdComponents components) {
    WorkBudget budget = WorkBudget.forSchema();
    Map<String, XsdPattern> patterns = new HashMap<>();
    Map<String, BitSet> classes = new HashMap<>();
    IdentityHashMap<Element, Set<String>> contents = new IdentityHashMap<>();
    long patternSize = 0;
    for (Element element : components.all()) {
      String source = element.getAttribute("value");
      if (is(element, "pattern")) {
        RegexTree tree = RegexTree.parse(source, true);
        patternSize += tree.size();
        RegexTree.checkTotal(patternSize);
        patterns.computeIfAbsent(source, _ -> new XsdPattern(tree, classes));
      } else if (is(element, "complexType")) {
        contents.put(element, XsdContent.check(element, components, budget));
      }
    }
    var language = new Facets();
    language.patterns.add(LANGUAGE);
    facets.put("type language", new ArrayList<>(List.of(language)));
    Set<List<?>> known = new HashSet<>();
    for (Element element : components.all()) {
      String name = element.getAttribute("name").strip();
      String kind = element.getLocalName().replaceFirst("^(simple|complex)Type$", "type");
      var found = new Facets();
      if (kind.matches("element|attribute|type|restriction")) {
        collect(element, found, new Walk(components, patterns, budget), 0);
        // The JDK checks the literals of the schema against its patterns while it compiles it.
        Stream.concat(
                Stream.of(element.getAttribute("default"), element.getAttribute("fixed")),
                XmlInput.children(element).stream()
                    .filter(facet -> !is(facet, "pattern"))
                    .map(facet -> facet.getAttribute("value")))
            .forEach(literal -> charge(found, literal, budget));
      }
      String key = kind + " " + name;
      if (!name.isEmpty()
          && found.count > 0
          && known.add(List.of(key, found.count, found.list, found.patterns))) {
        facets.computeIfAbsent(key, _ -> new ArrayList<>()).add(found);
      }
      if (is(element, "element")) {
        Stream.concat(
                XmlInput.children(element).stream(),
                Stream.ofNullable(components.find("type", element, element.getAttribute("type"))))
            .map(type -> contents.getOrDefault(type, Set.of()))
            .forEach(names -> {
              budget.spend(names.size());
              repeated.computeIfAbsent(name, _ -> new HashSet<>()).addAll(names);
            });
      }
    }
    parts = patternSize + budget.steps() / STEPS_PER_PART;
    hasKeys = components.all().stream().anyMatch(element -> is(element, "selector"));
  }

  private record Walk(
      XsdComponents components, Map<String, XsdPattern> patterns, WorkBudget budget) {}

  /** Whether the schema has identity constraints, which the JDK checks in quadratic time. */
  boolean hasKeys() {
    return hasKeys;
  }

  /** The approximate size of the patterns and automata. */
  long parts() {
    return parts;
  }

  boolean repeats(String parent, String child) {
    return repeated.getOrDefault(parent, Set.of()).contains(child);
  }

  /** Pays for checking the text of an element, an attribute or a type with this name. */
  void charge(String kind, String name, CharSequence text, WorkBudget budget) {
    facets
        .getOrDefault(kind + " " + name, List.of())
        .forEach(each -> charge(each, text.toString(), budget));
  }

  private static void charge(Facets facets, String text, WorkBudget budget) {
    // A type may replace or collapse white space, or split the text, before it is matched.
    List<String> forms = new ArrayList<>(List.of(text));
    if ((facets.list || !facets.patterns.isEmpty()) && text.chars().anyMatch(next -> next <= ' ')) {
      budget.spend(text.length() / 4);
      String collapsed = text.replaceAll("\\s+", " ").trim();
      Stream.of(text.replaceAll("\\s", " "), collapsed)
          .distinct()
          .filter(form -> !form.equals(text))
          .forEach(forms::add);
      if (facets.list) {
        forms.addAll(List.of(collapsed.split(" ", -1)));
      }
    }
    for (String form : forms) {
      budget.spend(1 + facets.count / 64 + facets.members * (10L + form.length() / 16));
      facets.patterns.forEach(pattern -> pattern.charge(form, budget));
    }
  }

  private static void collect(Element element, Facets found, Walk walk, int depth) {
    walk.budget().spend(1);
    if (depth > 2 * SchemaLimits.DEPTH_MAX || found.members > UNION_MEMBERS_MAX) {
      throw new InvalidSchemaException(
          "a type is derived from itself, through more than "
              + SchemaLimits.DEPTH_MAX
              + " types, or from more than "
              + UNION_MEMBERS_MAX
              + " union members");
    }
    found.list |= is(element, "list");
    for (String attribute :
        List.of("type", "base", "itemType", "memberTypes", "ref", "substitutionGroup")) {
      if (!element.hasAttribute(attribute)) {
        continue;
      }
      String kind = attribute.matches("ref|substitutionGroup") ? element.getLocalName() : "type";
      for (String name : element.getAttribute(attribute).strip().split("\\s+", -1)) {
        found.members += is(element, "union") ? 1 : 0;
        Element target = walk.components().find(kind, element, name);
        if (target != null) {
          collect(target, found, walk, depth + 1);
        } else if (name.equals("language") || name.endsWith(":language")) {
          found.count++;
          found.patterns.add(LANGUAGE);
        }
      }
    }
    found.count += is(element, "list") || is(element, "union") ? 1 : 0;
    for (Element child : XmlInput.children(element)) {
      walk.budget().spend(1);
      switch (child.getLocalName()) {
        case "pattern" -> {
          found.count++;
          found.patterns.add(
              Objects.requireNonNull(walk.patterns().get(child.getAttribute("value"))));
        }
        case "enumeration" -> found.count++;
        case "simpleType",
            "complexType",
            "simpleContent",
            "restriction",
            "extension",
            "list",
            "union" -> {
          found.members += is(element, "union") ? 1 : 0;
          collect(child, found, walk, depth + 1);
        }
        default -> {}
      }
    }
  }

  private static boolean is(Element element, String kind) {
    return element.getLocalName().equals(kind);
  }
}
