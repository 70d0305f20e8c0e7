package dev.funes.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class BytesFramingTest {
  @ParameterizedTest
  @EnumSource
  void valuesOfEveryLengthRoundTrip(BytesFraming framing) {
    for (int length = 0; length < 9_000; length++) {
      ByteBuffer value = BytesFraming.WITHOUT_LENGTH.toValue(ByteBuffer.allocate(length));
      assertThat(framing.toValue(ByteBuffer.wrap(framing.toPayload(value.array()))))
          .isEqualTo(value);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "046869,046869",
    "00,00",
    "'',00",
    "6869,046869",
    "0468,040468",
    "80,0280",
    "ffffffffffffffffffffff,16ffffffffffffffffffffff"
  })
  void aLegacyPayloadGetsALengthOnlyIfItHasNone(String payload, String value) {
    assertThat(BytesFraming.WITH_LENGTH.toValue(hex(payload))).isEqualTo(hex(value));
  }

  private static ByteBuffer hex(String text) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(text));
  }
}
