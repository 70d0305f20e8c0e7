package dev.funes.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cli.format.TypedBytes;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProcessArgumentsTest {
  // U+10080 has a low surrogate in the range that stands for bytes; ed b2 80 encodes such a one.
  @ParameterizedTest
  @ValueSource(strings = {"", "c3bc", "4dfc6c", "c3", "f0908280", "f0908280ff", "edb280", "efbfbd"})
  void theCommandLineOfTheProcessRestoresAnyBytes(String hex) {
    byte[] typed = HexFormat.of().parseHex(hex);
    String[] decoded = {new String(typed, US_ASCII)};

    String[] recovered =
        ProcessArguments.recover(decoded, US_ASCII, List.of("java".getBytes(UTF_8), typed));

    assertThat(TypedBytes.encode(recovered[0])).isEqualTo(typed);
  }

  @Test
  void withoutItTheCharsetOfTheLocaleRestoresThem() {
    String[] recovered = ProcessArguments.recover(new String[] {"ü"}, ISO_8859_1, List.of());

    assertThat(TypedBytes.encode(recovered[0])).containsExactly(0xFC);
  }

  @Test
  void bytesThatAreLostAreRejected() {
    assertThatThrownBy(
            () -> ProcessArguments.recover(new String[] {"t", "M\uFFFD"}, UTF_8, List.of()))
        .hasMessageStartingWith("argument 2 is not valid UTF-8");
  }
}
