package dev.funes.mirror;

import dev.funes.client.SchemaAdmin;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;

/**
 * Copies schemas with their ids, versions, soft deletions and compatibility modes. Not thread-safe.
 */
public final class SchemaCopier {
  private final RegistrySource source;
  private final RegistryTarget target;
  private final Notices notices;
  private final Map<SchemaPass.Version, SchemaPass.Match> matches = new HashMap<>();

  /** The least recently visited subject comes first. */
  private final SequencedMap<String, CheckedItem> items = new LinkedHashMap<>();

  SchemaCopier(RegistrySource source, SchemaAdmin target, Notices notices) {
    this.source = source;
    this.target = new RegistryTarget(target);
    this.notices = notices;
  }

  /** Returns an item for each selected subject and one for the defaults, and changes nothing. */
  public static List<CheckedItem> check(RegistrySource source, SchemaAdmin target) {
    var pass = new SchemaPass(source, new RegistryTarget(target), false, new HashMap<>());
    return List.copyOf(pass.run(selected(source, source.subjects())).values());
  }

  /**
   * Returns what {@link #check} would afterwards, and reports each difference as a problem. The
   * first call visits every subject. Later ones visit the new subjects and a few seconds' worth of
   * the others in turn, so that a large registry does not delay the rest of a pass.
   */
  List<CheckedItem> copy() {
    List<String> subjects = source.subjects();
    items.keySet().retainAll(Set.copyOf(subjects));
    Set<String> due = new TreeSet<>(selected(source, subjects));
    due.removeAll(items.keySet());
    items.keySet().stream().limit(source.requestsPerSecond()).forEach(due::add);
    new SchemaPass(source, target, true, matches).run(due).forEach(items::putLast);
    List<CheckedItem> all =
        items.values().stream().sorted(Comparator.comparing(CheckedItem::name)).toList();
    for (CheckedItem item : all) {
      if (item.differs()) {
        String what =
            item.name().equals(SubjectSelection.DEFAULTS)
                ? "the registry's default config ('*')"
                : "subject " + item.name();
        notices.problem(what + " is not copied: " + item.detail());
      }
    }
    return all;
  }

  private static List<String> selected(RegistrySource source, List<String> subjects) {
    List<String> selected =
        subjects.stream().filter(source.selection().pattern().asMatchPredicate()).toList();
    if (selected.isEmpty() && !subjects.isEmpty()) {
      throw new MirrorException("no subject of the registry matches --subjects");
    }
    return selected;
  }
}
