package dev.funes.schema.json;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import com.networknt.schema.SchemaException;
import com.networknt.schema.regex.RegularExpression;
import com.networknt.schema.regex.RegularExpressionFactory;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.common.RegexTree;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

/** Runs the patterns of one JSON Schema on RE2, which takes linear time. */
final class JsonPatterns implements RegularExpressionFactory {
  private static final int PARTS_PER_STEP = 16;
  private static final java.util.regex.Pattern ESCAPE =
      java.util.regex.Pattern.compile("(?s)\\\\(?:u(\\p{XDigit}{4})|u\\{(\\p{XDigit}+)}|.)");

  private final Map<String, RegularExpression> compiled = new ConcurrentHashMap<>();
  private final AtomicLong totalSize = new AtomicLong();

  @Override
  public RegularExpression getRegularExpression(String source) {
    try {
      return compiled.computeIfAbsent(source, this::compile);
    } catch (InvalidSchemaException e) {
      // The library logs exceptions of other types.
      throw new SchemaException(e);
    }
  }

  private RegularExpression compile(String source) {
    RegexTree tree = RegexTree.parse(source, false);
    long size = tree.size();
    RegexTree.checkTotal(totalSize.addAndGet(size));
    try {
      Pattern pattern = Pattern.compile(toRe2(tree));
      return value -> {
        JsonValidation.spend(1 + value.length() * (size + PARTS_PER_STEP / 2) / PARTS_PER_STEP);
        return pattern.matcher(value).find();
      };
    } catch (PatternSyntaxException e) {
      throw RegexTree.invalid(source, e.getDescription());
    }
  }

  /** Writes the tree whose size was checked, so that RE2 cannot see another structure. */
  private static String toRe2(RegexTree tree) {
    return switch (tree) {
      case RegexTree.Atom(String source) -> atom(source);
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

  private static String atom(String source) {
    String translated =
        switch (source) {
          case "[]" -> "[^\\s\\S]";
          case "[^]" -> "[\\s\\S]";
          case "{" -> "\\{";
          default ->
              source.startsWith("[") ? "[" + source.substring(1).replace("[:", "[\\:") : source;
        };
    return ESCAPE
        .matcher(translated)
        .replaceAll(
            escape -> {
              String code = escape.group(1) != null ? escape.group(1) : escape.group(2);
              return Matcher.quoteReplacement(code == null ? escape.group() : "\\x{" + code + "}");
            });
  }
}
