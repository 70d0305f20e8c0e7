package dev.funes.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Parses the conditions in the list of one key of a {@link FilterPolicy}. */
final class PolicyConditions {
  private static final int WILDCARDS_MAX = 3;
  private static final int WILDCARD_LENGTH_MAX = 256;
  private static final Pattern ADDRESS =
      Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,44}");
  private static final Set<String> NEGATABLE =
      Set.of("prefix", "suffix", "equals-ignore-case", "wildcard");

  private final String key;

  private PolicyConditions(String key) {
    this.key = key;
  }

  /** Returns a test of one value, which may be missing but is no array. */
  static Predicate<JsonNode> parse(String shownKey, JsonNode condition) {
    return new PolicyConditions(shownKey).condition(condition);
  }

  private Predicate<JsonNode> condition(JsonNode condition) {
    if (condition.isNumber()) {
      BigDecimal number = condition.decimalValue();
      return value -> value.isNumber() && value.decimalValue().compareTo(number) == 0;
    }
    if (condition.isValueNode()) {
      return condition::equals;
    }
    if (!condition.isObject() || condition.size() != 1) {
      throw invalid("a condition must be a value, or an object with one operator");
    }
    String operator = condition.fieldNames().next();
    JsonNode operand = condition.path(operator);
    return switch (operator) {
      case "exists" -> {
        if (!operand.isBoolean()) {
          throw invalid("exists takes true or false");
        }
        yield value -> value.isValueNode() == operand.booleanValue();
      }
      case "anything-but" -> {
        Predicate<JsonNode> excluded = excluded(operand);
        yield value -> value.isValueNode() && !excluded.test(value);
      }
      case "numeric" -> numeric(operand);
      default -> text(operator, operand);
    };
  }

  private Predicate<JsonNode> excluded(JsonNode operand) {
    String operator = operand.isObject() && operand.size() == 1 ? operand.fieldNames().next() : "";
    boolean hasOperator = NEGATABLE.contains(operator);
    JsonNode values = hasOperator ? operand.path(operator) : operand;
    List<JsonNode> all = values.isArray() ? values.valueStream().toList() : List.of(values);
    if (all.isEmpty()
        || all.size() > FilterPolicy.COMBINATIONS_MAX
        || !all.stream().allMatch(JsonNode::isValueNode)) {
      throw invalid(
          "anything-but takes 1 to %d values, or prefix, suffix, equals-ignore-case or wildcard"
              .formatted(FilterPolicy.COMBINATIONS_MAX));
    }
    return all.stream()
        .map(each -> hasOperator ? text(operator, each) : condition(each))
        .reduce(Predicate::or)
        .orElseThrow();
  }

  private Predicate<JsonNode> numeric(JsonNode operand) {
    if (!operand.isArray() || (operand.size() != 2 && operand.size() != 4)) {
      throw invalid("numeric takes one or two pairs of an operator and a number");
    }
    Predicate<JsonNode> first = comparison(operand.path(0), operand.path(1));
    if (operand.size() == 2) {
      return first;
    }
    Predicate<JsonNode> second = comparison(operand.path(2), operand.path(3));
    if (!operand.path(0).asText().startsWith(">")
        || !operand.path(2).asText().startsWith("<")
        || operand.path(1).decimalValue().compareTo(operand.path(3).decimalValue()) >= 0) {
      throw invalid("a numeric range must have a lower bound, and then a greater upper bound");
    }
    return first.and(second);
  }

  private Predicate<JsonNode> comparison(JsonNode operator, JsonNode operand) {
    IntPredicate holds =
        switch (operator.asText()) {
          case "=" -> sign -> sign == 0;
          case "<" -> sign -> sign < 0;
          case "<=" -> sign -> sign <= 0;
          case ">" -> sign -> sign > 0;
          case ">=" -> sign -> sign >= 0;
          default -> throw invalid("the operators of numeric are =, <, <=, > and >=");
        };
    if (!operand.isNumber()) {
      throw invalid("numeric compares with numbers");
    }
    BigDecimal bound = operand.decimalValue();
    return value -> value.isNumber() && holds.test(value.decimalValue().compareTo(bound));
  }

  private Predicate<JsonNode> text(String operator, JsonNode operand) {
    Function<String, Predicate<String>> parser =
        switch (operator) {
          case "prefix" -> prefix -> text -> text.startsWith(prefix);
          case "suffix" -> suffix -> text -> text.endsWith(suffix);
          case "equals-ignore-case" -> expected -> expected::equalsIgnoreCase;
          case "wildcard" -> this::wildcard;
          case "cidr" -> this::cidr;
          default -> throw invalid("'" + GatewayException.shown(operator) + "' is not an operator");
        };
    if (!operand.isTextual()) {
      throw invalid(operator + " takes a string");
    }
    Predicate<String> test = parser.apply(operand.textValue());
    return value -> value.isTextual() && test.test(value.textValue());
  }

  private Predicate<String> wildcard(String pattern) {
    List<String> parts = List.of(pattern.split("\\*", -1));
    if (parts.size() > WILDCARDS_MAX + 1 || pattern.length() > WILDCARD_LENGTH_MAX) {
      throw invalid(
          "wildcard takes at most %d characters and %d asterisks"
              .formatted(WILDCARD_LENGTH_MAX, WILDCARDS_MAX));
    }
    return parts.size() == 1 ? pattern::equals : text -> hasParts(text, parts);
  }

  private static boolean hasParts(String text, List<String> parts) {
    if (!text.startsWith(parts.getFirst())) {
      return false;
    }
    int position = parts.getFirst().length();
    for (String part : parts.subList(1, parts.size() - 1)) {
      int found = text.indexOf(part, position);
      if (found < 0) {
        return false;
      }
      position = found + part.length();
    }
    return text.endsWith(parts.getLast()) && text.length() - parts.getLast().length() >= position;
  }

  private Predicate<String> cidr(String block) {
    int slash = block.indexOf('/');
    byte[] network = address(block.substring(0, Math.max(0, slash)));
    String length = block.substring(slash + 1);
    int bits = length.matches("[0-9]{1,3}") ? Integer.parseInt(length) : -1;
    if (network.length == 0 || bits < 0 || bits > Byte.SIZE * network.length) {
      throw invalid("cidr takes an address block such as 10.0.0.0/24");
    }
    int hostBits = Byte.SIZE * network.length - bits;
    BigInteger prefix = new BigInteger(1, network).shiftRight(hostBits);
    return text -> {
      byte[] address = address(text);
      return address.length == network.length
          && new BigInteger(1, address).shiftRight(hostBits).equals(prefix);
    };
  }

  /** Empty unless the text is an IP address. No name is resolved. */
  private static byte[] address(String text) {
    try {
      return ADDRESS.matcher(text).matches()
          ? InetAddress.ofLiteral(text).getAddress()
          : new byte[0];
    } catch (IllegalArgumentException notAnAddress) {
      return new byte[0];
    }
  }

  private GatewayException invalid(String problem) {
    return FilterPolicy.invalid("is invalid in " + key + ": " + problem);
  }
}
