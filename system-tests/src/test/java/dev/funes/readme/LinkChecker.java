package dev.funes.readme;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds references to missing files and headings in a source tree. */
final class LinkChecker {
  private static final Set<String> SKIPPED =
      Set.of("target", "node_modules", "__pycache__", ".git", ".idea", ".venv");

  /** Larger files, such as heap dumps, are not sources. */
  private static final long SOURCE_BYTES_MAX = 4 << 20;

  private static final Pattern URL = Pattern.compile("[a-z]+:.*");
  private static final Pattern MENTION = Pattern.compile("docs/[\\w/.-]+\\.md(#[\\w-]+)?");

  private final Path root;
  private final Map<Path, MarkdownPage> pages = new TreeMap<>();
  private final List<Reference> links = new ArrayList<>();
  private final List<Reference> mentions = new ArrayList<>();

  /** A target as it is written in {@code source}, relative to the directory {@code base}. */
  private record Reference(Path source, Path base, String target) {
    Path file() {
      String path = target.replaceFirst("#.*", "");
      return path.isEmpty() ? source : base.resolve(path).normalize();
    }

    String anchor() {
      return target.replaceFirst("[^#]*#?", "");
    }
  }

  LinkChecker(Path root) throws IOException {
    this.root = root.toAbsolutePath().normalize();
    scan(this.root);
  }

  /** Returns the absolute paths of all Markdown files. */
  Set<Path> pages() {
    return pages.keySet();
  }

  /** Returns the relative links of Markdown files that lead nowhere. */
  List<String> brokenLinks() {
    return broken(links);
  }

  /** Returns the paths of manual pages, in files of any kind, that lead nowhere. */
  List<String> brokenMentions() {
    return broken(mentions);
  }

  /** Returns the pages below {@code directory} that the nearest README above them omits. */
  List<String> unlistedPages(String directory) {
    return pages.keySet().stream()
        .filter(page -> page.startsWith(root.resolve(directory)) && !isListed(page))
        .map(page -> root.relativize(page).toString())
        .toList();
  }

  private boolean isListed(Path page) {
    for (Path parent = page.getParent(); parent != null; parent = parent.getParent()) {
      Path index = parent.resolve("README.md");
      if (!index.equals(page) && pages.containsKey(index)) {
        return links.stream()
            .anyMatch(link -> link.source().equals(index) && link.file().equals(page));
      }
    }
    return false;
  }

  private List<String> broken(List<Reference> references) {
    return references.stream()
        .filter(reference -> !resolves(reference))
        .map(reference -> root.relativize(reference.source()) + ": " + reference.target())
        .toList();
  }

  private boolean resolves(Reference reference) {
    Path file = reference.file();
    MarkdownPage page = pages.get(file);
    if (page == null) {
      return file.startsWith(root) && Files.exists(file);
    }
    return reference.anchor().isEmpty() || page.anchors().contains(reference.anchor());
  }

  private void scan(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : entries.sorted().toList()) {
        if (SKIPPED.contains(entry.getFileName().toString())) {
          continue;
        }
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          scan(entry);
        } else if (Files.isRegularFile(entry) && Files.size(entry) <= SOURCE_BYTES_MAX) {
          read(entry);
        }
      }
    }
  }

  private void read(Path file) throws IOException {
    // Files.readString would reject binary files.
    byte[] bytes = Files.readAllBytes(file);
    String text = new String(bytes, UTF_8);
    MENTION
        .matcher(text)
        .results()
        .forEach(match -> mentions.add(new Reference(file, root, match.group())));
    if (file.toString().endsWith(".md")) {
      MarkdownPage page = MarkdownPage.parse(text);
      pages.put(file, page);
      page.links().stream()
          .filter(target -> !URL.matcher(target).matches())
          .forEach(target -> links.add(new Reference(file, file.getParent(), target)));
    }
  }
}
