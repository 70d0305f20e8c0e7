package dev.funes.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrossSiteTest {
  @ParameterizedTest
  @CsvSource({
    ",,",
    ", https://Funes:7090,",
    "same-origin, https://proxy,",
    "none,,",
    "same-site, http://funes:7090, Sec-Fetch-Site",
    ", http://funes:8080, Origin",
    ", null, Origin"
  })
  void secFetchSiteDecidesBeforeOrigin(String site, String origin, String evidence) {
    Map<String, String> headers = new HashMap<>(Map.of("Host", "funes:7090"));
    headers.put("Sec-Fetch-Site", site);
    headers.put("Origin", origin);

    assertThat(CrossSite.of(headers::get).map(CrossSite::header))
        .isEqualTo(Optional.ofNullable(evidence));
  }
}
