package dev.funes.filter;

import static dev.funes.filter.Records.TIME;
import static dev.funes.filter.Records.matches;
import static dev.funes.filter.Records.valued;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NumbersAndNullsTest {
  private static final LogRecord NUMBERS =
      valued(
          """
          {"big": 18446744073709551617, "max": 9223372036854775807, "odd": 9007199254740993,
           "list": [1, 2.0, 18446744073709551617], "map": {"a": 1.0}, "nulls": [null],
           "text": "18446744073709551617"}
          """);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "json.price * 2 > 800",
        "2 * json.price > 800.0",
        "json.price * 1.5 >= 675",
        "json.price + 1 > 450.5 && json.price - 0.5 < 451",
        "json.price / 2 >= 225 && json.price / 100.0 >= 4.5",
        "json.price % 100 >= 50",
        "-json.price < -449",
        "json.price * json.count > 1349",
        "json.price * 2 in [900, 901]",
        "json.price * 2 == 900.0 || json.price * 2 == 901",
        "int(json.price * 2) >= 900 && double(json.price * 2) < 902",
        "json.price + offset + 1u > 457",
        "(json.count > 1 ? json.price : 0.5) > 449",
      })
  void integersAndDecimalsMix(String expression) {
    for (String price : List.of("450", "450.0", "450.5", "4.5e2")) {
      assertThat(matches(expression, valued("{\"count\":3,\"price\":" + price + "}")))
          .as(price)
          .isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "json.big == 18446744073709551617",
        "json.big != 18446744073709551616 && json.big != 18446744073709551618",
        "json.big > 18446744073709551616 && json.big < 18446744073709551618",
        "json.big > 18446744073709551616.0 && json.big - 2 == 18446744073709551615u",
        "-json.big == -18446744073709551617",
        "json.big in [1, 18446744073709551617] && !(18446744073709551616 in json.list)",
        "json.list == [1.0, 2, 18446744073709551617] && json.map == {'a': 1}",
        "json.big % 10 == 7 && json.list[json.big - json.big] == 1",
        "json.max + 1 == 9223372036854775808 && -json.max - 1 == -9223372036854775808",
        "json.odd > 9007199254740992.0 && json.odd != 9007199254740992.0",
        "string(json.big) == json.text && double(json.big) > 1e19 && int(json.big) == json.big",
        "json.text == '18446744073709551617' && json.text == r\"18446744073709551617\"",
        "'\\' 18446744073709551617'.endsWith(json.text) // it's\n && json.big > 18446744073709551616",
        "0.18446744073709551617 < 1 && 18446744073709551617e0 > 1",
        "offset / 2 == 3 && offset / 2.0 == 3.5 && offset == 7.0",
        "string(1.5) == '1.5' && double('1.5') == 1.5 && int(1.5) == 1 && uint('3') == 3",
        "0.0 == -0.0 && 0.0 / 0.0 != 0.0 / 0.0 && json.big < 1.0 / 0.0",
        "'a' < 'b' && b'a' <= b'a' && true > false && duration('1h') + duration('1h') > duration('1h')",
        "timestamp + duration('1h') > timestamp && timestamp == timestamp('2026-01-17T12:00:00Z')",
        "type(json.odd) == int && type(1.5) == double && null in json.nulls",
      })
  void numbersAreExactAndOtherTypesKeepTheirOperators(String expression) {
    assertThat(matches(expression, NUMBERS)).isTrue();
    assertThat(matches("!(" + expression + "\n)", NUMBERS)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "json.text * 2 > 0",
        "json.text + json.text != ''",
        "json.list + json.list != []",
        "1.5 / 0 > 0",
        "json.big % 0 == 0"
      })
  void whatCannotBeComputedDoesNotMatch(String expression) {
    assertThat(matches(expression, NUMBERS)).isFalse();
    assertThat(matches("!(" + expression + ")", NUMBERS)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"key", "key_bytes", "value", "value_bytes", "headers.h", "headers['h']"})
  void nullDiffersFromEmptyOnlyWhenComparedWithNull(String field) {
    byte[] none = {};
    LogRecord empty = new LogRecord(0, TIME, none, none, List.of(new Header("h", none)));
    LogRecord nulls = new LogRecord(0, TIME, null, null, List.of(new Header("h", null)));

    assertThat(matches(field + " == null && size(" + field + ") == 0", nulls)).isTrue();
    assertThat(matches(field + " == null", empty)).isFalse();
    assertThat(matches("null != " + field, nulls)).isFalse();
    assertThat(matches("null != " + field + " && size(" + field + ") == 0", empty)).isTrue();
  }

  @Test
  void aMissingHeaderIsNotNullAndALoopVariableIsNotTheValue() {
    assertThat(matches("headers.missing == null", NUMBERS)).isFalse();
    assertThat(matches("json.nulls.exists(value, value == null) && value != null", NUMBERS))
        .isTrue();
    assertThat(matches("headers.all(name, headers[name] != null)", NUMBERS)).isTrue();
  }
}
