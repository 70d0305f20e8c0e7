package dev.funes.schema.json;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import com.networknt.schema.SchemaException;
import com.networknt.schema.regex.RegularExpression;
import com.networknt.schema.regex.RegularExpressionFactory;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.common.RegexTree;
import dev.funes.schema.common.RegistrationLimits;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Runs the patterns of one JSON Schema on RE2, which takes linear time, as far as it can. */
final class JsonPatterns implements RegularExpressionFactory {
  private static final int PARTS_PER_STEP = 16;

  /** RE2 copies a table of several kilobytes for each class such as that of all letters. */
  private static final int UNICODE_CLASSES_MAX = 2_000;

  private static final int PARTS_PER_UNICODE_CLASS = 64;

  private final Map<String, RegularExpression> compiled = new ConcurrentHashMap<>();
  private final AtomicLong totalSize = new AtomicLong();
  private final AtomicLong unicodeClasses = new AtomicLong();
  private final boolean limitsClasses = RegistrationLimits.apply();

  @Override
  public RegularExpression getRegularExpression(String source) {
    try {
      return compiled.computeIfAbsent(source, this::compile);
    } catch (InvalidSchemaException e) {
      // The library logs exceptions of other types.
      throw new SchemaException(e);
    }
  }

  /** The size of what has been compiled, in the unit of {@link RegexTree#size}. */
  long parts() {
    return totalSize.get()
        + PARTS_PER_UNICODE_CLASS * Math.min(UNICODE_CLASSES_MAX, unicodeClasses.get());
  }

  private RegularExpression backtracking(String source) {
    RegexTree.checkTotal(totalSize.addAndGet(source.length()));
    return new BacktrackingPattern(source);
  }

  private RegularExpression compile(String source) {
    int classes = source.split("\\\\[pP]", -1).length - 1;
    if (classes > 0 && unicodeClasses.addAndGet(classes) > UNICODE_CLASSES_MAX && limitsClasses) {
      return backtracking(source);
    }
    long size;
    Pattern pattern;
    try {
      RegexTree tree = RegexTree.parse(source, false);
      size = tree.size();
      pattern = Pattern.compile(toRe2(tree));
    } catch (InvalidSchemaException | PatternSyntaxException e) {
      return backtracking(source);
    }
    RegexTree.checkTotal(totalSize.addAndGet(size));
    return value -> {
      JsonValidation.spend(1 + value.length() * (size + PARTS_PER_STEP / 2) / PARTS_PER_STEP);
      return pattern.matcher(value).find();
    };
  }

  /** Writes the tree whose size was checked, so that RE2 cannot see another structure. */
  private static String toRe2(RegexTree tree) {
    return switch (tree) {
      case RegexTree.Atom(String source) -> EcmaPatterns.atom(source, false);
      case RegexTree.Sequence(var parts) ->
          parts.stream().map(JsonPatterns::toRe2).collect(Collectors.joining());
      case RegexTree.Choice(var branches) ->
          branches.stream().map(JsonPatterns::toRe2).collect(Collectors.joining("|", "(?:", ")"));
      case RegexTree.Repeat(var body, int min, int max) ->
          (body instanceof RegexTree.Atom ? toRe2(body) : "(?:" + toRe2(body) + ")")
              + "{"
              + min
              + ","
              + (max == RegexTree.UNBOUNDED ? "" : max)
              + "}";
    };
  }
}
