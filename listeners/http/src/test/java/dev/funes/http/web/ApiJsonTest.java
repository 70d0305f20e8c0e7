package dev.funes.http.web;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiJsonTest {
  enum Order {
    OLDEST,
    NEWEST
  }

  record Item(long offset) {}

  record Body(
      String name,
      Integer count,
      boolean dry,
      Order order,
      List<Item> items,
      Map<String, String> map) {}

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          `  `                        | the body is empty; expected JSON
          null                        | the body must be an object
          []                          | the body must be an object
          "x"                         | the body must be an object
          {"name":"a"                 | the body is not valid JSON: unexpected end at line 1, column 12
          {name:1}                    | the body is not valid JSON: expected a field name in double quotes at line 1, column 2
          {} {}                       | the body is not valid JSON: content after the first value at line 1, column 4
          {"name":"a","name":"b"}     | field 'name' is given twice, at line 1, column 19
          {"nam":1}                   | unknown field 'nam'; allowed: count, dry, items, map, name, order
          {"items":[{},{"x":1}]}      | unknown field 'items[1].x'; allowed: offset
          {"name":1}                  | name must be a string
          {"count":"1"}               | count must be an integer
          {"count":""}                | count must be an integer
          {"count":1.5}               | count must be an integer
          {"count":99999999999}       | count is out of range
          {"dry":1}                   | dry must be true or false
          {"dry":"true"}              | dry must be true or false
          {"order":0}                 | order must be one of oldest, newest
          {"order":"up"}              | order must be one of oldest, newest
          {"items":{}}                | items must be an array
          {"items":[{"offset":true}]} | items[0].offset must be an integer
          {"map":{"a":true}}          | map.a must be a string
          """)
  void anErrorNamesTheFieldOrThePosition(String body, String message) {
    assertThatThrownBy(() -> ApiJson.read(body.getBytes(UTF_8), Body.class))
        .isInstanceOf(HttpProblem.class)
        .hasMessage(message);
  }

  @Test
  void aByteOrderMarkAndLineEndsChangeNothing() {
    String text = "{\r\n\"name\":\"é\",\"order\":\"newest\"}\r\n";
    Body expected = new Body("é", null, false, Order.NEWEST, null, null);

    assertThat(ApiJson.read(("\uFEFF" + text).getBytes(UTF_8), Body.class)).isEqualTo(expected);
    assertThat(ApiJson.read(text.getBytes(UTF_16), Body.class)).isEqualTo(expected);
    assertThatThrownBy(() -> ApiJson.read(text.getBytes(ISO_8859_1), Body.class))
        .hasMessageContaining("invalid UTF-8 at line 2");
  }

  @Test
  void deepNestingIsRejectedWithItsLimit() {
    assertThatThrownBy(() -> ApiJson.read("[".repeat(100_000).getBytes(UTF_8), Body.class))
        .hasMessageContaining("1000 levels of nesting");
  }
}
