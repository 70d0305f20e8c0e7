package dev.funes.readme;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only the changelog and the page on upgrades name a feature level or a release of Funes. */
class ReleaseMentionsTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Path CHANGELOG = ROOT.resolve("CHANGELOG.md");
  private static final Set<Path> EXEMPT =
      Set.of(CHANGELOG, ROOT.resolve("docs/operations/upgrades.md"));

  /** The number may follow a link or a line break. */
  private static final String LEVEL = "(?<!compression )\\blevels?(]\\([^)]*\\))?\\s+\\d+";

  /** A release under one of these words, with or without its last number. */
  private static final String NAMED_RELEASE = "\\b(Funes|releases?|chart)\\s+v?\\d+(\\.\\d+)+";

  private static Pattern mention;

  @BeforeAll
  static void readTheReleases() throws IOException {
    String releases =
        Pattern.compile("(?m)^## (\\d+\\.\\d+\\.\\d+)")
            .matcher(Files.readString(CHANGELOG))
            .results()
            .map(heading -> Pattern.quote(heading.group(1)))
            .collect(Collectors.joining("|"));
    assertThat(releases).isNotEmpty();
    // File names and coordinates have no space before the version.
    String bareRelease = "(?<=[\\s(])(" + releases + ")(?![\\w-]|\\.\\d)";
    mention = Pattern.compile("(?i)" + String.join("|", LEVEL, NAMED_RELEASE, bareRelease));
  }

  @Test
  void noOtherPageNamesALevelOrRelease() throws IOException {
    List<String> found = new ArrayList<>();
    Set<Path> pages = new LinkChecker(ROOT).pages();
    assertThat(pages).containsAll(EXEMPT);
    for (Path page : pages) {
      if (!EXEMPT.contains(page)) {
        mentionsIn(Files.readString(page))
            .forEach(text -> found.add(ROOT.relativize(page) + ": " + text));
      }
    }

    assertThat(found).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Level 7 adds it",
        "below feature level\n18",
        "the levels 10 to 12",
        "needs [feature level](upgrades.md#feature-levels) 18",
        "as release 1.1 does",
        "since Funes 2.0.0",
        "on a node before 1.2.0."
      })
  void aLevelOrReleaseIsFound(String text) {
    assertThat(mentionsIn(text)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "raise the feature level",
        "64 levels of nesting",
        "compression level 19",
        "AMQP 1.0 and STOMP 1.2",
        "Kafka 4.3.1 on 127.0.1.0",
        "tar xf funes-1.2.0-linux-amd64.tar.gz",
        "dev.funes:log-client:1.2.0",
        "<version>1.2.0</version>"
      })
  void otherNumbersAreAllowed(String text) {
    assertThat(mentionsIn(text)).isEmpty();
  }

  private static List<String> mentionsIn(String text) {
    return mention.matcher(text).results().map(MatchResult::group).toList();
  }
}
