package dev.funes.amqp.v1.filter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.amqp.v1.message.AmqpTypes;
import dev.funes.amqp.v1.message.InboundMessage;
import dev.funes.amqp.v1.message.OutboundMessage;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.junit.jupiter.api.Test;

class SelectorTest {
  private static final Map<String, Object> VALUES =
      Map.of(
          "b",
          (byte) 7,
          "h",
          (short) -2,
          "i",
          7,
          "l",
          (1L << 53) + 1,
          "f",
          1.5f,
          "d",
          7.0,
          "s",
          "it's 100%",
          "digit",
          "7",
          "yes",
          true,
          "no",
          false);
  private static final OutboundMessage MESSAGE =
      OutboundMessage.of(
          InboundMessage.decode(AmqpTypes.encode(new ApplicationProperties(VALUES)))
              .toMessage("", "q", true, 0));

  @Test
  void typesAndNullsAgreeWithArtemis() throws Exception {
    List<String> numbers =
        List.of(
            "i",
            "l",
            "f",
            "d",
            "7",
            "-2",
            "1.5",
            "7E0",
            "010",
            "0x7",
            "9007199254740992",
            "i + h * 2",
            "-i",
            "d / 2",
            "i / 2",
            "3.5");
    List<String> conditions = new ArrayList<>();
    List<String> comparisons = List.of("=", "<>", "<", "<=", ">", ">=");
    combine(numbers, comparisons, numbers, conditions);
    combine(List.of("b", "h", "missing", "missing + 1"), comparisons, numbers, conditions);
    combine(numbers, List.of("<", ">="), List.of("missing", "digit"), conditions);
    List<String> mixed = List.of("s", "digit", "'7'", "i", "yes", "no");
    combine(mixed, List.of("=", "<>"), mixed, conditions);
    combine(List.of("s", "digit", "missing"), List.of("<>"), List.of("s", "'7'"), conditions);
    List<String> truths =
        List.of("yes", "no", "missing", "TRUE", "not yes", "missing > 1", "no OR yes", "i < digit");
    combine(truths, List.of("AND", "or"), truths, conditions);
    List<String> names = List.of("s", "digit", "i", "missing");
    combine(names, List.of("IS", "IS NOT"), List.of("NULL"), conditions);
    combine(
        List.of("s", "digit", "missing"),
        List.of("IN", "NOT IN"),
        List.of("('7')", "('a', 'it''s 100%')"),
        conditions);
    combine(
        names,
        List.of("BETWEEN", "NOT BETWEEN"),
        List.of("7 AND 8", "1 AND 6.5", "8 AND missing"),
        conditions);
    combine(
        names,
        List.of("LIKE", "NOT LIKE"),
        List.of(
            "'%'",
            "'_'",
            "''",
            "'it%'",
            "'%0_'",
            "'%t%1%0'",
            "'.*'",
            "'%!%' ESCAPE '!'",
            "'!_' ESCAPE '!'"),
        conditions);

    for (String condition : conditions) {
      // The negation distinguishes false from unknown.
      for (String selector : List.of(condition, "NOT (" + condition + ")")) {
        assertThat(matches(selector)).as(selector).isEqualTo(matchesInArtemis(selector));
      }
    }
  }

  @Test
  void theSpecificationDecidesWhereArtemisDeviates() throws Exception {
    // Numbers are promoted as in Java, and IN is a series of comparisons.
    for (String selector : List.of("i = b", "i > h", "i NOT IN ('7')")) {
      assertThat(matches(selector)).as(selector).isTrue().isNotEqualTo(matchesInArtemis(selector));
    }
    // A comparison with a missing value is unknown.
    for (String selector : List.of("i <> missing", "NOT (i = missing)", "missing = missing")) {
      assertThat(matches(selector)).as(selector).isFalse().isNotEqualTo(matchesInArtemis(selector));
    }
  }

  @Test
  void invalidSelectorsAreRefusedWithTheirPositionOrLimit() {
    Map.of(
            "i =",
            "character 4: expected a value",
            "i = 1 1",
            "character 7: expected an operator",
            "s = 'a",
            "expected a closing '",
            "UPPER(s) = 'A'",
            "the function UPPER",
            "JMSCorrelationID = '%s'".formatted("x".repeat(60_000)),
            "must not exceed 60000",
            "i = 99999999999999999999",
            "64 bits",
            "(".repeat(2000),
            "nesting of a selector must not exceed 64",
            "i".repeat(5000),
            "must not exceed 4096",
            "s LIKE '" + "%a".repeat(300) + "'",
            "must not exceed 512")
        .forEach((selector, error) ->
            assertThatThrownBy(() -> matches(selector))
                .isInstanceOf(GatewayException.class)
                .hasMessageContaining(error));
  }

  @Test
  void theLongestAndDeepestSelectorsAreEvaluated() {
    assertThat(matches("1+".repeat(2000) + "i = 2007")).isTrue();
    assertThat(matches("(".repeat(64) + "yes" + " IN (no, no, yes))".repeat(64))).isTrue();
  }

  @Test
  void untypedHeadersAreNumbersBesideNumbersAndTextOtherwise() {
    OutboundMessage untyped = withHeaders("amount", "150", "low", "9", "rate", "1.5e0", "id", "1d");
    for (String selector :
        List.of(
            "amount > 100",
            "100 < amount",
            "amount = 150.0",
            "amount BETWEEN 100 AND 200",
            "amount * rate = 225",
            "-low < 0",
            "amount IN (1, 150)",
            "amount IN (1, 100 + 50)",
            "amount = '150'",
            "amount IN ('150')",
            "amount LIKE '1_0'",
            "amount <> '150.0'",
            "amount < low",
            "NOT (id = 1)")) {
      assertThat(matches(selector, untyped)).as(selector).isTrue();
      assertThat(matches("NOT (" + selector + ")", untyped)).as(selector).isFalse();
    }
  }

  @Test
  void theProtocolOfTheProducerDecidesWhetherTextIsANumber() {
    assertThat(matches("a > b", withHeaders("a", "10", "b", "9", "funes-aws", "a=Number.int")))
        .isTrue();
    assertThat(matches("a > 9", withHeaders("a", "10", "funes-amqp", "delivery-mode=2"))).isFalse();
    assertThat(matches("a > 9", withHeaders("a", "10", "funes-routing-key", "q"))).isFalse();
    assertThat(
            matches(
                "a > 9", withHeaders("a", "10", "funes-routing-key", "q", "funes-aws", "a=Number")))
        .isTrue();
  }

  @Test
  void aListOfLiteralsGivesTheResultOfItsComparisons() {
    List<String> literals =
        List.of("7", "7.0", "-2", "1.5", "'7'", "TRUE", "-0.0", "0", "9007199254740992.0");
    for (String left : List.of("b", "h", "l", "f", "d", "digit", "yes", "missing", "d * 0", "0")) {
      for (String literal : literals) {
        for (String not : List.of("", "NOT ")) {
          assertThat(matches("%s(%s IN ('x', %s))".formatted(not, left, literal)))
              .as("%s%s IN %s", not, left, literal)
              .isEqualTo(matches("%s(%s = %s)".formatted(not, left, literal)));
        }
      }
    }
  }

  @Test
  void onlyListsOfLiteralsMayBeLong() {
    String ids =
        IntStream.range(0, 1_400)
            .mapToObj(each -> "'" + new UUID(0, each) + "'")
            .collect(Collectors.joining(", "));
    String selector = "tenant IN (" + ids + ") AND amount > 1";

    assertThat(matches(selector, withHeaders("tenant", new UUID(0, 77).toString(), "amount", "2")))
        .isTrue();
    assertThat(matches(selector, withHeaders("tenant", "other", "amount", "2"))).isFalse();
    assertThatThrownBy(() -> matches("s IN (" + ids + ", digit)"))
        .hasMessageContaining("must not exceed 4096");
    assertThatThrownBy(() -> matches("s IN (" + ids + ", " + ids + ")"))
        .hasMessageContaining("must not exceed 60000");
  }

  private static OutboundMessage withHeaders(String... namesAndValues) {
    List<Header> headers = new ArrayList<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      headers.add(new Header(namesAndValues[i], namesAndValues[i + 1].getBytes(UTF_8)));
    }
    return OutboundMessage.of(Message.of(new LogRecord(0, 0, null, null, headers), "q"));
  }

  private static void combine(
      List<String> lefts, List<String> operators, List<String> rights, List<String> into) {
    for (String left : lefts) {
      for (String operator : operators) {
        rights.forEach(right -> into.add(left + " " + operator + " " + right));
      }
    }
  }

  private static boolean matches(String selector) {
    return matches(selector, MESSAGE);
  }

  private static boolean matches(String selector, OutboundMessage message) {
    return SelectorParser.parse(selector, SelectorDialect.JMS, InstantSource.system())
        .test(message);
  }

  private static boolean matchesInArtemis(String selector) throws Exception {
    return org.apache.activemq.artemis.selector.impl.SelectorParser.parse(selector)
        .matches(
            new Filterable() {
              @Override
              public Object getProperty(SimpleString name) {
                return VALUES.get(name.toString());
              }

              @Override
              public <T> T getBodyAs(Class<T> type) {
                return null;
              }

              @Override
              public Object getLocalConnectionId() {
                return null;
              }
            });
  }
}
