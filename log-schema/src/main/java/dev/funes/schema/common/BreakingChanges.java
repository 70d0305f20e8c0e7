package dev.funes.schema.common;

import dev.funes.schema.SafeText;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the breaking changes that one comparison of two schemas finds. */
public final class BreakingChanges {
  private static final int COUNT_MAX = 50;

  private final Set<String> sentences = new LinkedHashSet<>();

  /** Adds a problem of the field at {@code path}, or of the whole value if that is empty. */
  public void add(String path, String problem) {
    if (sentences.size() < COUNT_MAX) {
      sentences.add(SafeText.line(path.isEmpty() ? problem : "field " + path + ": " + problem));
    }
  }

  public List<String> list() {
    return List.copyOf(sentences);
  }

  public static String child(String path, String name) {
    return SafeText.brief(path.isEmpty() ? name : path + "." + name);
  }
}
