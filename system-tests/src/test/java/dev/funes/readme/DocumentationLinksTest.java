package dev.funes.readme;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** References to the documentation resolve, and its indexes are complete. */
class DocumentationLinksTest {
  private static LinkChecker repository;

  @TempDir Path sample;

  @BeforeAll
  static void scanRepository() throws IOException {
    repository = new LinkChecker(Path.of(".."));
  }

  @Test
  void everyRelativeLinkAndAnchorExists() {
    assertThat(repository.brokenLinks()).isEmpty();
  }

  @Test
  void everyPageThatAFileMentionsExists() {
    assertThat(repository.brokenMentions()).isEmpty();
  }

  @Test
  void theIndexesListEveryPage() {
    assertThat(repository.unlistedPages("docs")).isEmpty();
  }

  @Test
  void missingFilesAndHeadingsAreReportedOutsideCode() throws IOException {
    write(
        "a.md",
        """
        # Use `--all`, twice
        # Use `--all`, twice
        [ok](#use---all-twice) [ok](a.md#use---all-twice-1) [ok](https://example.com/b.md)
        `[code](b.md)` [`file`](c.md) [anchor](#comment) [outside](..)
        ```sh
        # comment
        [code](d.md)
        ```
        [definition]: e.md
        """);
    write("target/a.md", "[skipped](b.md)");
    write("web/node_modules/a.md", "[skipped](b.md)");

    assertThat(new LinkChecker(sample).brokenLinks())
        .containsExactly("a.md: c.md", "a.md: #comment", "a.md: ..", "a.md: e.md");
  }

  @Test
  void staleMentionsAndUnlistedPagesAreReported() throws IOException {
    // The scan of the repository reads this file too, so it must not contain these paths.
    String docs = "docs/";
    write("README.md", "[manual](docs/README.md)");
    write("docs/README.md", "[a](guide/a.md)");
    write(docs + "guide/a.md", "# A\n[b](b.md)");
    write(docs + "guide/b.md", "# B");
    write("run", "# See " + docs + "guide/a.md#a and " + docs + "a.md.");

    LinkChecker checker = new LinkChecker(sample);

    assertThat(checker.brokenMentions()).containsExactly("run: " + docs + "a.md");
    assertThat(checker.unlistedPages("docs")).containsExactly(docs + "guide/b.md");
  }

  private void write(String path, String text) throws IOException {
    Path file = sample.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }
}
