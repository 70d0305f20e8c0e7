package dev.funes.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EditDistanceTest {
  @ParameterizedTest
  @CsvSource({
    "'', '', 0",
    "'', port, 4",
    "port, port, 0",
    "port, ports, 1",
    "port, Port, 1",
    "port, prot, 1",
    "port, optr, 2",
    "port, hosts, 3"
  })
  void countsEachEditOnceInEitherDirection(String first, String second, int edits) {
    assertThat(EditDistance.between(first, second)).isEqualTo(edits);
    assertThat(EditDistance.between(second, first)).isEqualTo(edits);
  }
}
