package dev.funes.utf8;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Utf8TextTest {
  private static final String CLEAN = "a\nKöln\n€\n";

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void byteOrderMarksAndLineBreaksChangeNothing(String lineBreak) throws NotUtf8Exception {
    for (String mark : List.of("", "\uFEFF")) {
      String file = mark + CLEAN.replace("\n", lineBreak);
      assertThat(Utf8Text.decode((file + file).getBytes(UTF_8))).isEqualTo(CLEAN + CLEAN);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void aWideEncodingIsRejectedEvenIfItsBytesAreValid(Charset charset) {
    for (String text : List.of("ascii", "\uFEFFascii", CLEAN)) {
      assertThatThrownBy(() -> Utf8Text.decode(text.getBytes(charset)))
          .hasMessage("is not UTF-8 text (line 1); save it as UTF-8");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void theErrorNamesTheFirstInvalidLine(String lineBreak) {
    byte[] file = CLEAN.replace("\n", lineBreak).getBytes(Charset.forName("windows-1252"));

    assertThatThrownBy(() -> Utf8Text.decode(file)).hasMessageContaining("(line 2)");
  }

  @Test
  void onlyAWholeMarkInTheRangeCounts() {
    byte[] bytes = "a\uFEFF".getBytes(UTF_8);

    assertThat(Utf8Text.markLength(bytes, 1, 4)).isEqualTo(3);
    assertThat(Utf8Text.markLength(bytes, 1, 3)).isZero();
    assertThat(Utf8Text.markLength(bytes, 0, 4)).isZero();
    assertThat(Utf8Text.markLength(bytes, 4, 4)).isZero();
  }
}
