package dev.funes.readme;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * One {@code sh} block of the tour or of the README.
 *
 * @param commands one for each line of the block
 * @param shownOutput the lines of the {@code text} block that follows it directly, if any
 */
record TourStep(List<String> commands, List<String> shownOutput) {
  private static final Pattern BLOCK =
      Pattern.compile("```sh\n(.*?)```\n(?:\n```text\n(.*?)```)?", Pattern.DOTALL);

  /** Returns the steps of a page, in order. */
  static List<TourStep> readAll(Path page) throws IOException {
    return parse(Files.readString(page));
  }

  /** Returns the last block before the first section. */
  static TourStep readOpeningExample(Path readme) throws IOException {
    String text = Files.readString(readme);
    return parse(text.substring(0, text.indexOf("\n## "))).getLast();
  }

  private static List<TourStep> parse(String text) {
    return BLOCK
        .matcher(text)
        .results()
        .map(block ->
            new TourStep(
                block.group(1).lines().toList(),
                Objects.requireNonNullElse(block.group(2), "").lines().toList()))
        .toList();
  }
}
