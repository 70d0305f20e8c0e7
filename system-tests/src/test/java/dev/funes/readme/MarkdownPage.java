package dev.funes.readme;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The link targets of a Markdown page, and the anchors that GitHub gives its headings. */
record MarkdownPage(List<String> links, Set<String> anchors) {
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *(`{3,}|~{3,}).*?^ *\\1");
  private static final Pattern CODE_SPAN = Pattern.compile("(`+).+?\\1");
  private static final Pattern LINK = Pattern.compile("(?m)(?:]\\(|^\\[[^]\\n]+]: +)([^)\\s]+)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+)$");

  static MarkdownPage parse(String markdown) {
    String prose = CODE_BLOCK.matcher(markdown).replaceAll("");
    Matcher links = LINK.matcher(CODE_SPAN.matcher(prose).replaceAll("code"));
    return new MarkdownPage(links.results().map(link -> link.group(1)).toList(), anchorsOf(prose));
  }

  private static Set<String> anchorsOf(String prose) {
    Set<String> anchors = new HashSet<>();
    Matcher headings = HEADING.matcher(prose);
    while (headings.find()) {
      String slug = slug(headings.group(1));
      String anchor = slug;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = slug + "-" + repeat;
      }
    }
    return anchors;
  }

  private static String slug(String heading) {
    return heading
        .strip()
        .replaceAll("]\\([^)]*\\)", "")
        .replaceAll("[^\\p{L}\\p{N}_ -]", "")
        .replace(' ', '-')
        .toLowerCase(Locale.ROOT);
  }
}
