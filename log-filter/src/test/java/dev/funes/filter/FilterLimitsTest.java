package dev.funes.filter;

import static dev.funes.filter.Records.keyed;
import static dev.funes.filter.Records.matches;
import static dev.funes.filter.Records.valued;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FilterLimitsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "`` | 1:1: the expression is empty",
        "key == | 1:7: unexpected end of expression",
        "((key | 1:6: unexpected end of expression",
        "key = 'a' | 1:5: unexpected '='; to compare, use '=='",
        "key == 'a | 1:8: unexpected ''a'",
        "key == 'a' key | 1:12: unexpected key",
        "keyy == 'a' | 1:1: unknown name 'keyy'; the variables are topic, partition, offset,"
            + " timestamp, key, key_bytes, key_json, value, value_bytes, headers, json, search_text",
        "key == 3 | 1:5: '==' cannot be applied to (string, number)",
        "key + 'a' == 'ba' | 1:5: '+' cannot be applied to (string, string)",
        "[key] + [key] == [] | 1:7: '+' cannot be applied to (list(string), list(string))",
        "offset + 1 | 1:1: the expression must evaluate to true or false, but its type is number",
        "key | 1:1: the expression must evaluate to true or false, but its type is string",
        "json.l.map(x, x) == [] | 1:11: 'map' is not supported in a filter; use exists or all",
        "json.l.filter(x, x) == [] | 1:14: 'filter' is not supported in a filter; use exists or all",
        "key.matches('(') | 1:13: invalid regular expression: missing closing ) in (",
        "key.matches('(a{100}){100}') | 1:13: the regular expression compiles to 10100"
            + " instructions; the limit is 1000",
        "key.matches('((a{999}){999}){999}') | 1:13: the regular expression compiles to 998001999"
            + " instructions; the limit is 1000",
        "key.matches(json.city + 1) | 1:12: matches cannot be applied to string.(number)",
        "key == 3.5 | 1:5: '==' cannot be applied to (string, number)",
        "json.price * 2 | 1:1: the expression must evaluate to true or false, but its type is number",
        "timestamp > 5 | 1:11: '>' cannot be applied to (timestamp, number)",
        "offset 18446744073709551616 | 1:8: unexpected 18446744073709551616",
        "offset == 0xFFFFFFFFFFFFFFFFFF | 1:11: the number is out of range",
        "true & true | 1:6: unexpected '&'; to combine conditions, use '&&'",
        "size(key | 1:9: unexpected end of expression",
        "key.name == 1 | 1:4: a string has no fields",
        "key.exists(x, true) | 1:1: exists and all need a list or a map, not a string",
        "has(key) | 1:4: has requires a field, as in has(json.name)",
        "json.all(1, true) | 1:10: expected a name for the loop variable",
        "if == 1 | 1:1: 'if' is a reserved word",
        "key.matches('\\d') | 1:13: the string is not closed or has an invalid escape; write a backslash as \\\\",
        "json.?a == 1 | 1:5: this syntax is not supported in a filter",
        "json.l.exists(x, [[x, x]].exists(y, true)) | 1:20: the loop variable 'x' cannot be used in a list or map literal",
        "json.l.exists(x, {'a': x} == json) | 1:24: the loop variable 'x' cannot be used in a list or map literal",
      })
  void anErrorIsOneLineWithItsLocation(String expression, String message) {
    assertThatThrownBy(() -> Filter.compile(expression))
        .isInstanceOf(InvalidFilterException.class)
        .hasMessage(message);
  }

  @Test
  void theLocationCountsLines() {
    assertThatThrownBy(() -> Filter.compile("key == 'a' &&\n  nobody(1)"))
        .isInstanceOfSatisfying(
            InvalidFilterException.class,
            e -> {
              assertThat(e.line()).isEqualTo(2);
              assertThat(e.column()).isEqualTo(9);
            });
  }

  @Test
  void expressionLengthIsLimited() {
    String fits = "key == '" + "😀".repeat(Filter.EXPRESSION_CHARS_MAX - 9) + "'";
    assertThat(matches(fits, keyed("a"))).isFalse();
    assertThatThrownBy(() -> Filter.compile(fits + " "))
        .hasMessage("1:1: the expression has 4097 characters; the limit is 4096");
  }

  @Test
  void nestingDepthIsLimited() {
    String nested = "(".repeat(500) + "true" + ")".repeat(500);
    assertThatThrownBy(() -> Filter.compile(nested))
        .isInstanceOf(InvalidFilterException.class)
        .hasMessageContaining("limit");
  }

  @Test
  void manyAlternativesAreNotNested() {
    String many = "key == 'a' || ".repeat(200) + "key == 'b'";
    assertThat(matches(many, keyed("b"))).isTrue();
  }

  @Test
  void loopIterationsAreLimited() {
    String list = "[" + "1,".repeat(199) + "1]";
    String loops = "json.all(a, json.all(b, a == b))";
    assertThatThrownBy(() -> matches(loops, valued(list)))
        .isInstanceOf(FilterCostException.class)
        .hasMessage(
            "the filter exceeds the limit of 10000 loop iterations for the record at offset 7 of"
                + " orders-3");
    assertThat(matches(loops, valued("[1, 1]"))).isTrue();
  }

  @Test
  void theCostPerRecordIsLimited() {
    String large = "[\"" + "x".repeat(1 << 20) + "\"" + ",1".repeat(500) + "]";
    String again = "json.all(each, value.matches('y*z'))";
    assertThat(matches(again, valued("[1]"))).isFalse();
    assertThatThrownBy(() -> matches("json.all(each, !value.contains('y'))", valued(large)))
        .isInstanceOf(FilterCostException.class)
        .hasMessage(
            "the filter exceeds the limit of 128 MiB of data processed for the record at offset 7 of orders-3");
  }

  @Test
  void arithmeticOnLargeIntegersIsBounded() {
    String value = "{\"n\":" + "9".repeat(600) + ",\"l\":[" + "1,".repeat(5_000) + "1]}";
    assertThat(matches("json.n * json.n > 0", valued(value))).isTrue();
    assertThat(matches("json.n * json.n * json.n > 0", valued(value))).isFalse();
    String large = "9".repeat(600);
    assertThatThrownBy(
            () -> matches("json.l.all(x, " + large + " * " + large + " > x)", valued(value)))
        .isInstanceOf(FilterCostException.class)
        .hasMessageContaining("128 MiB");
  }

  @Test
  void anExpressionCannotAbsorbACostError() {
    String large = "[\"" + "x".repeat(1 << 20) + "\"" + ",1".repeat(500) + "]";
    assertThatThrownBy(
            () -> matches("json.all(each, !value.contains('y')) || key == 'k'", valued(large)))
        .isInstanceOf(FilterCostException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "abc | 3",
        "a{3}b | 4",
        "(ab){10} | 30",
        "((ab){10}c){2,5} | 160",
        "[a-z{9}]{4} | 4",
        "[]{9}]{4}x | 5",
        "[^]{9}]{4}x | 5",
        "\\[{4} | 4",
        "a{2,}b | 3",
        "[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{12} | 26",
        "((a | 3",
        "a{x}b | 5",
        "a{99999999999}| 2147483647",
        "))){3} | 0",
      })
  void theSizeOfAPatternIsKnownBeforehand(String regex, long size) {
    assertThat(PatternSize.of(regex)).isEqualTo(size);
  }

  @Test
  void aPatternFromTheRecordIsBoundedToo() {
    String value = "{\"text\": \"aaa\", \"pattern\": \"((a{50}){50}){50}\"}";
    assertThat(matches("json.text.matches(json.pattern)", valued(value))).isFalse();
    assertThat(
            matches(
                "json.text.matches(json.pattern)", valued("{\"text\":\"aaa\",\"pattern\":\"a+\"}")))
        .isTrue();
  }
}
