package dev.funes.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.gateway.GatewayException.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares texts only. No test here opens a connection. */
final class AllowedUrlsTest {
  private final AllowedUrls allowed =
      new AllowedUrls(List.of("https://app.example/hooks", "http://other.example:8080/"));

  @Test
  void noUrlIsAllowedByDefault() {
    assertThatThrownBy(() -> new AllowedUrls(List.of()).require("https://app.example/hooks"))
        .hasMessageContaining("aws-allowed-urls");
  }

  @Test
  void equivalentSpellingsAndLongerPathsAreAllowed() {
    for (String url :
        List.of(
            "https://app.example/hooks",
            "https://APP.example:443/hooks/a.b?key=../c",
            "http://other.example:8080",
            "http://other.example:8080/a%20b")) {
      assertThat(allowed.require(url)).hasToString(url);
    }
  }

  @Test
  void aUrlThatOnlyLooksLikeAPrefixIsDenied() {
    for (String url :
        List.of(
            "https://app.example/hooks2",
            "https://app.example/",
            "https://app.example.test/hooks",
            "https://app.example:444/hooks",
            "http://app.example/hooks",
            "http://other.example:808/",
            "https://app.example/hooks%2Fa",
            "https://app.example?/hooks")) {
      assertFails(url, Kind.ACCESS_DENIED);
    }
  }

  @Test
  void anAmbiguousUrlIsInvalid() {
    for (String path :
        List.of(
            "/../a",
            "/..",
            "/%2e%2E/a",
            "/..%2Fa",
            "/..;/a",
            "/%252e%252e/a",
            "/..%5Ca",
            "/a%0d%0a",
            "/a b",
            "/a#b",
            "/" + "a".repeat(2_048))) {
      assertFails("https://app.example/hooks" + path, Kind.INVALID);
    }
    for (String url :
        List.of(
            "http://other.example:8080@app.example/",
            "ftp://app.example/hooks",
            "/hooks",
            "https:hooks",
            "")) {
      assertFails(url, Kind.INVALID);
    }
  }

  @Test
  void aMalformedPrefixNamesTheSetting() {
    assertThatThrownBy(() -> new AllowedUrls(List.of("app.example/hooks")))
        .hasMessageStartingWith("aws-allowed-urls has 'app.example/hooks'");
  }

  private void assertFails(String url, Kind kind) {
    assertThatThrownBy(() -> allowed.require(url), url)
        .isInstanceOfSatisfying(
            GatewayException.class, e -> assertThat(e.kind()).as(url).isEqualTo(kind));
  }
}
