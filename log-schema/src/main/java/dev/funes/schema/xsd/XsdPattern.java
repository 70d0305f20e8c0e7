package dev.funes.schema.xsd;

import dev.funes.schema.SafeText;
import dev.funes.schema.common.RegexTree;
import dev.funes.schema.common.WorkBudget;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Predicts the work of the JDK's matcher for an XSD pattern. That matcher backtracks and cannot be
 * stopped, so this class takes the same steps first, under a budget. It does not decide whether a
 * value is valid. Any thread may call it.
 */
final class XsdPattern {
  private static final int ASCII = 128;
  private static final int COMPARISONS_PER_STEP = 256;

  /** Consumes a character of {@code chars}, or else tries {@code first} before {@code next}. */
  private static final class Step {
    @Nullable BitSet chars;
    @Nullable Step first;
    @Nullable Step next;
    boolean loop;
  }

  private record Attempt(@Nullable Step step, int at) {}

  private final Map<String, BitSet> classes;
  private final @Nullable Step start;

  /** The map caches the classes of all patterns of a schema while they are compiled. */
  XsdPattern(RegexTree tree, Map<String, BitSet> classes) {
    this.classes = classes;
    this.start = compile(tree, null);
  }

  void charge(String value, WorkBudget budget) {
    // Every class is assumed to contain the characters beyond ASCII, so such a match is uncertain.
    boolean certain = value.chars().allMatch(next -> next < ASCII);
    Map<Step, BitSet> visits = new HashMap<>();
    Map<Step, Integer> counts = new HashMap<>();
    var pending = new ArrayDeque<>(List.of(new Attempt(start, 0)));
    while (!pending.isEmpty()) {
      Step step = pending.element().step();
      int at = pending.pop().at();
      for (boolean alive = true; alive; ) {
        budget.spend(1);
        if (step == null) {
          if (certain && at == value.length()) {
            return;
          }
          alive = false;
        } else if (step.chars != null) {
          alive = at < value.length() && step.chars.get(Math.min(value.charAt(at), ASCII));
          at += alive ? Character.charCount(value.codePointAt(at)) : 0;
          step = step.next;
        } else {
          if (step.loop) {
            // The JDK searches a list of the offsets at which it has entered this loop.
            BitSet seen = visits.computeIfAbsent(step, _ -> new BitSet());
            alive = !seen.get(at);
            seen.set(at);
            budget.spend(counts.merge(step, alive ? 1 : 0, Integer::sum) / COMPARISONS_PER_STEP);
          }
          if (alive) {
            pending.push(new Attempt(step.next, at));
          }
          step = step.first;
        }
      }
    }
  }

  private @Nullable Step compile(RegexTree tree, @Nullable Step next) {
    Step head = next;
    switch (tree) {
      case RegexTree.Atom(String source) -> {
        head = fork(null, next);
        head.chars = classes.computeIfAbsent(source, XsdPattern::members);
      }
      case RegexTree.Sequence(var parts) -> {
        for (RegexTree part : parts.reversed()) {
          head = compile(part, head);
        }
      }
      case RegexTree.Choice(var branches) -> {
        head = compile(branches.getLast(), next);
        for (RegexTree branch : branches.subList(0, branches.size() - 1).reversed()) {
          head = fork(compile(branch, next), head);
        }
      }
      case RegexTree.Repeat(var body, int min, int max) -> {
        if (max == RegexTree.UNBOUNDED) {
          head = fork(null, next);
          head.loop = true;
          head.first = compile(body, head);
        }
        for (int i = max; i > min; i--) {
          head = fork(compile(body, head), next);
        }
        for (int i = 0; i < min; i++) {
          head = compile(body, head);
        }
      }
    }
    return head;
  }

  private static Step fork(@Nullable Step first, @Nullable Step next) {
    var step = new Step();
    step.first = first;
    step.next = next;
    return step;
  }

  /** The ASCII characters of a class. The bit after them stands for all others. */
  private static BitSet members(String source) {
    var members = new BitSet();
    if (source.length() == 1 && !source.equals(".")) {
      members.set(Math.min(source.charAt(0), ASCII));
      return members;
    }
    members.set(ASCII);
    try {
      Pattern pattern = Pattern.compile(toJava(source));
      IntStream.range(0, ASCII)
          .filter(next -> pattern.matcher(Character.toString(next)).matches())
          .forEach(members::set);
    } catch (PatternSyntaxException e) {
      throw RegexTree.invalid(source, SafeText.sentence(e.getDescription()));
    }
    return members;
  }

  private static String toJava(String source) {
    return Pattern.compile("(?s)\\\\[pP]\\{Is|\\\\.|-\\[\\^?|&")
        .matcher(source)
        .replaceAll(token ->
            Matcher.quoteReplacement(
                switch (token.group()) {
                  case "\\i" -> "[A-Za-z_:]";
                  case "\\I" -> "[^A-Za-z_:]";
                  case "\\c" -> "[\\w:.-]";
                  case "\\C" -> "[^\\w:.-]";
                  case "\\w" -> "[^\\p{P}\\p{Z}\\p{C}]";
                  case "\\W" -> "[\\p{P}\\p{Z}\\p{C}]";
                  case "\\p{Is" -> "\\p{In";
                  case "\\P{Is" -> "\\P{In";
                  case "-[" -> source.startsWith("[^") ? "[" : "&&[^";
                  case "-[^" -> source.startsWith("[^") ? "[^" : "&&[";
                  case "&" -> "\\&";
                  default -> token.group();
                }));
  }
}
