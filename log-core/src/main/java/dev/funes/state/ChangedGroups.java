package dev.funes.state;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The names of the consumer groups whose record, offsets or bookmarks have changed, so that one
 * observer can follow them without reading the idle groups. Thread-safe.
 */
public final class ChangedGroups {
  static final int NAMES_MAX = 10_000;

  /** Null while changes are not recorded: without an observer, or after too many. */
  private @Nullable Set<String> names;

  ChangedGroups() {}

  synchronized void add(Collection<String> changed) {
    if (names != null && names.addAll(changed) && names.size() > NAMES_MAX) {
      names = null;
    }
  }

  /** Returns the groups that changed since the previous call, or null if any may have. */
  public synchronized @Nullable Set<String> drain() {
    Set<String> drained = names;
    names = new HashSet<>();
    return drained;
  }
}
