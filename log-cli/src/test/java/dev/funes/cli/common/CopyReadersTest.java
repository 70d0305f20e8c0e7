package dev.funes.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.AccessRule;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyReadersTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ALLOW READ * *, DENY READ bob * | ALLOW READ * *                     | 1 | 1 | 0
          DENY ALL bob *                  | ALLOW ALL bob ::1                  | 1 | 1 | 0
          DENY READ * ::1                 | ALLOW READ bob *                   | 1 | 1 | 1
          DENY READ bob ::1               | ALLOW READ bob ::2                 | 1 | 0 | 1
          DENY READ bob *                 | ALLOW WRITE bob *                  | 1 | 0 | 0
          DENY READ bob *                 | ALLOW READ bob *, DENY ALL bob ::1 | 1 | 1 | 0
          DENY READ bob ::1               | ALLOW READ bob *, DENY ALL * *     | 0 | 0 | 0
          DENY WRITE bob *, ALLOW ALL * * | ALLOW READ bob *                   | 0 | 0 | 0
          ALLOW READ ann *                | ALLOW READ * *                     | 0 | 0 | 1
          """)
  void findsWhoGainsAccess(String source, String copy, int missing, int bypassed, int added) {
    var readers = new CopyReaders(rules(source), rules(copy));

    assertThat(readers.missingDenials()).hasSize(missing);
    assertThat(readers.bypassedDenials()).hasSize(bypassed);
    assertThat(readers.newReaders()).hasSize(added);
  }

  private static List<AccessRule> rules(String text) {
    return Stream.of(text.split(", ", -1))
        .map(each -> each.split(" ", -1))
        .map(
            words ->
                new AccessRule(
                    words[2],
                    words[3],
                    AccessRule.ResourceType.TOPIC,
                    "t",
                    AccessRule.Pattern.LITERAL,
                    AccessRule.Operation.valueOf(words[1]),
                    AccessRule.Effect.valueOf(words[0])))
        .toList();
  }
}
