package dev.funes.schema.xsd;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.common.WorkBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.w3c.dom.Element;

/**
 * The content model of one complex type. The JDK expands it to a deterministic automaton, which can
 * be exponentially large, and cannot be stopped. This class builds that automaton first, under a
 * budget.
 */
final class XsdContent {
  private static final int POSITIONS_MAX = 1000;
  private static final int STATES_MAX = 2 * POSITIONS_MAX;

  /** The positions at which a part of the model can start and end. */
  private record Part(BitSet first, BitSet last, boolean optional) {
    static Part empty(boolean optional) {
      return new Part(new BitSet(), new BitSet(), optional);
    }
  }

  private final XsdComponents components;
  private final WorkBudget budget;
  private final List<Element> symbols = new ArrayList<>();
  private final List<BitSet> follow = new ArrayList<>();
  private final Set<String> repeated = new HashSet<>();

  private XsdContent(XsdComponents components, WorkBudget budget) {
    this.components = components;
    this.budget = budget;
  }

  /** Checks the size of a type, and returns the names of the children that may repeat. */
  static Set<String> check(Element type, XsdComponents components, WorkBudget budget) {
    var content = new XsdContent(components, budget);
    content.countStates(content.body(type, true, 0).first());
    return content.repeated;
  }

  private Part particle(Element particle, boolean counted, int depth) {
    int min = occurs(particle, "minOccurs");
    int max = occurs(particle, "maxOccurs");
    boolean leaf = particle.getLocalName().matches("element|any");
    // The JDK uses a counter for an element that only plain sequences surround.
    boolean loops = max < 0 || (leaf && counted && max > 1);
    int copies = leaf && counted ? Math.min(1, Math.abs(max)) : max < 0 ? Math.max(1, min) : max;
    int start = symbols.size();
    Part all = Part.empty(true);
    for (int i = 0; i < copies; i++) {
      Part copy =
          leaf ? leaf(particle) : body(particle, counted && min == 1 && max == 1, depth + 1);
      if (loops && i == copies - 1) {
        connect(copy.last(), copy.first());
      }
      all = sequence(all, new Part(copy.first(), copy.last(), copy.optional() || i >= min));
    }
    if (loops || max > 1) {
      symbols
          .subList(start, symbols.size())
          .forEach(symbol -> repeated.add(symbol.getAttribute("name")));
    }
    return all;
  }

  private Part body(Element parent, boolean counted, int depth) {
    budget.spend(5);
    if (depth > SchemaLimits.DEPTH_MAX) {
      throw new InvalidSchemaException(
          "groups and base types are nested deeper than " + SchemaLimits.DEPTH_MAX + " levels");
    }
    String kind = parent.getLocalName();
    boolean choice = kind.equals("choice");
    Element base =
        kind.equals("extension")
            ? components.find("type", parent, parent.getAttribute("base"))
            : kind.equals("group")
                ? components.find("group", parent, parent.getAttribute("ref"))
                : null;
    Part all = base == null ? Part.empty(!choice) : body(base, counted, depth + 1);
    for (Element child : XmlInput.children(parent)) {
      Part part =
          switch (child.getLocalName()) {
            case "element", "any", "group", "sequence", "choice", "all" ->
                particle(child, counted && !choice, depth);
            case "complexContent", "extension", "restriction" -> body(child, counted, depth);
            default -> Part.empty(!choice);
          };
      all =
          choice
              ? new Part(
                  union(all.first(), part.first()),
                  union(all.last(), part.last()),
                  all.optional() || part.optional())
              : sequence(all, part);
    }
    return all;
  }

  private Part leaf(Element particle) {
    if (symbols.size() == POSITIONS_MAX) {
      throw new InvalidSchemaException(
          "a type has more than "
              + POSITIONS_MAX
              + " elements when maxOccurs is written out; use maxOccurs=\"unbounded\"");
    }
    var position = new BitSet();
    position.set(symbols.size());
    symbols.add(
        Objects.requireNonNullElse(
            components.find("element", particle, particle.getAttribute("ref")), particle));
    follow.add(new BitSet());
    return new Part(position, position, false);
  }

  private Part sequence(Part before, Part after) {
    connect(before.last(), after.first());
    return new Part(
        before.optional() ? union(before.first(), after.first()) : before.first(),
        after.optional() ? union(before.last(), after.last()) : after.last(),
        before.optional() && after.optional());
  }

  private void connect(BitSet from, BitSet to) {
    budget.spend(1 + from.cardinality() / 8);
    from.stream().forEach(position -> follow.get(position).or(to));
  }

  private void countStates(BitSet first) {
    long distinct = symbols.stream().distinct().count();
    Set<BitSet> states = new HashSet<>(Set.of(first));
    for (var pending = new ArrayDeque<>(states); !pending.isEmpty(); ) {
      // The JDK compares every pair of symbols in every state.
      budget.spend(1 + symbols.size() + distinct * distinct / 60);
      IdentityHashMap<Element, BitSet> next = new IdentityHashMap<>();
      pending.remove().stream()
          .forEach(
              at -> next.computeIfAbsent(symbols.get(at), _ -> new BitSet()).or(follow.get(at)));
      next.values().stream().filter(states::add).forEach(pending::add);
      if (states.size() > STATES_MAX) {
        throw new InvalidSchemaException(
            "the content of a type is ambiguous, or needs more than " + STATES_MAX + " states");
      }
    }
  }

  private static BitSet union(BitSet one, BitSet other) {
    BitSet union = (BitSet) one.clone();
    union.or(other);
    return union;
  }

  /** The count, or -1 for unbounded. The JDK reports a malformed one. */
  private static int occurs(Element particle, String name) {
    String text = particle.getAttribute(name).strip();
    if (text.matches("\\+?[0-9]+")) {
      return (int) Double.parseDouble(text);
    }
    return text.equals("unbounded") && name.equals("maxOccurs") ? -1 : 1;
  }
}
