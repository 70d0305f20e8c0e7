package dev.funes.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DocumentFileTest {
  private static ConfigSection parse(String text) {
    return DocumentFile.parse(Path.of("f"), text.getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "[[%s]]", "{? %s : 1}", "{<<: {k: %s}}"})
  void anAliasCountsAsAllOfItsText(String value) {
    String start = "x-a: &a " + value.formatted("a".repeat(100_000)) + "\nb: [";

    assertThat(parse(start + "*a, ".repeat(150) + "]").has("b")).isTrue();
    assertThatThrownBy(() -> parse(start + "*a, ".repeat(15_000) + "]"))
        .hasMessage("f:2: the file has more than 16777216 characters once aliases are expanded");
  }

  @Test
  void anAliasCountsAsAllOfItsLevels() {
    String text = "a: &a [[[[[[[[[[1]]]]]]]]], 2]\nb: &b [[[[[[[[[*a]]]]]]]]]\nc: &c 1\n";

    assertThat(parse(text + "d: *b\ne: [[*c]]").has("d")).isTrue();
    assertThatThrownBy(() -> parse(text + "d: [*b]"))
        .hasMessage("f:4: values are nested more than 20 levels deep");
  }

  @Test
  void aListHasALimitedNumberOfEntries() {
    ConfigSection file = parse("{\"topics\": [" + "{},".repeat(100_000) + "{}]}");

    assertThatThrownBy(() -> file.sections("topics"))
        .hasMessage("f:1: 'topics' must have at most 100000 entries");
  }

  @Test
  void aLongWordIsNotCopiedRepeatedly() {
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    String word = "a".repeat(1 << 20);
    long before = threads.getCurrentThreadAllocatedBytes();

    assertThat(parse("k: " + word).text("k")).isEqualTo(word);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100L * word.length());
  }

  @Test
  void aLongLineBeforeASyntaxErrorIsScannedOnce() {
    assertThatThrownBy(() -> parse("a: |\n " + "-".repeat(500_000) + "\nb: ["))
        .hasMessageStartingWith("f:3: ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a"})
  void aSurrogatePairMayStandAtAnyPosition(String start) {
    String text = start + "😀".repeat(2_000);

    assertThat(parse("k: " + text).text("k")).isEqualTo(text);
  }
}
