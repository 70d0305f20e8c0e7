package dev.funes.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopicSelectionTest {
  @Test
  void commasSeparatePatternsExceptWithinOne() {
    var selection = new TopicSelection("a, b{2,3},[x,y]z,c{2,},", List.of("bbb"));

    assertThat(Stream.of("a", "b", "bb", "bbb", "yz", "cccc", "ab").filter(selection::selects))
        .containsExactly("a", "bb", "yz", "cccc");
    assertThat(selection.unmatched(Set.of("a", "bbb", "cc"))).containsExactly("[x,y]z");
  }

  @Test
  void anEmptyOrInvalidPatternIsRejected() {
    for (String text : List.of("", " , ", "a,*")) {
      assertThatIllegalArgumentException().isThrownBy(() -> new TopicSelection(text, List.of()));
    }
  }
}
