package dev.funes.listener;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostAuthorityTest {
  @ParameterizedTest
  @CsvSource({
    "Funes.Example.:7090, funes.example, 7090, false",
    "[::1]:80, [::1], 80, true",
    "127.0.0.1, 127.0.0.1, '', true",
    "127.0.0.1.example, 127.0.0.1.example, '', false"
  })
  void aHostIsNormalized(String text, String host, String port, boolean isIpAddress) {
    HostAuthority parsed = HostAuthority.parse(text).orElseThrow();

    assertThat(parsed).isEqualTo(new HostAuthority(host, port));
    assertThat(parsed.isIpAddress()).isEqualTo(isIpAddress);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "user@funes", "funes/path", "funes:", "funes\r\n", "::1"})
  void otherTextIsRejected(String text) {
    assertThat(HostAuthority.parse(text)).isEmpty();
  }
}
