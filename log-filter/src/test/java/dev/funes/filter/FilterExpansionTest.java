package dev.funes.filter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A filter pays for everything that a record makes it build or scan. */
class FilterExpansionTest {
  private static boolean matches(String expression, String value) {
    byte[] bytes = value.getBytes(UTF_8);
    return Filter.compile(expression)
        .matches("t", 0, new LogRecord(0, 0, null, bytes, List.of(new Header("h", bytes))));
  }

  @Test
  void theTreeOfAValueIsLimited() {
    String value =
        "{\"a\":1,\"b\":[" + "[],".repeat((int) (EvaluationBudget.TREE_BYTES_MAX / 128)) + "1]}";

    assertThat(matches("json.a == 1", value)).isTrue();
    assertThatThrownBy(() -> matches("size(json.b) > 0", value))
        .isInstanceOf(FilterCostException.class)
        .hasMessageContaining("heap for parsed JSON");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a == a",
        "size(a.s) > 0",
        "size(a['s']) > 0",
        "(b > 0 ? a : a).s.size() > 0",
        "size(headers.h) > 0"
      })
  void aLoopPaysForEachUseOfALargeValue(String condition) {
    String expression = "json.all(a, a.l.all(b, a.l.all(c, " + condition + ")))";
    String value = "[{\"s\":\"" + "x".repeat(1 << 20) + "\",\"l\":[%s1]}]";

    assertThat(matches(expression, value.formatted("1,"))).isTrue();
    assertThatThrownBy(() -> matches(expression, value.formatted("1,".repeat(50))))
        .hasMessageContaining("128 MiB");
  }

  @Test
  void aMissingFieldInALoopIsStillAnOrdinaryError() {
    assertThat(matches("json.exists(a, a.n == 1 || a.m == null)", "[{}, {\"m\":null}]")).isTrue();
    assertThat(matches("json.exists(a, a.n == 1 || has(a.m))", "[{}]")).isFalse();
  }

  @Test
  void anOrdinaryValueOf16MebibytesCanBeFiltered() {
    String item = "{\"id\":12345,\"sku\":\"AB-1234\",\"quantity\":2,\"price\":19.99},";
    String value = "{\"items\":[" + item.repeat((16 << 20) / item.length()) + "{}]}";

    assertThat(matches("size(json.items) > 0 && json.items[0].quantity == 2", value)).isTrue();
  }

  @Test
  void eachUseOfADecodedValuePaysForItsItems() {
    var budget = new EvaluationBudget();
    budget.refill();
    var record = new LogRecord(0, 0, null, new byte[4], List.of());
    var variables =
        new RecordVariables(
            "t",
            0,
            record,
            null,
            Map.of(),
            budget,
            ValueDecoder.NONE,
            (_, _) -> Collections.nCopies(50_000, true));

    assertThatThrownBy(() -> IntStream.range(0, 3_000).forEach(_ -> variables.find("json")))
        .isInstanceOf(FilterCostException.class);
  }
}
