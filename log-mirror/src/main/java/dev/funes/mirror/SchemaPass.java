package dev.funes.mirror;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.client.Compatibility;
import dev.funes.client.FunesException;
import dev.funes.client.SchemaReference;
import dev.funes.client.SubjectVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares subjects once with their copies, and may copy what differs. It holds only the schemas of
 * one chain of references in memory. Not thread-safe.
 */
final class SchemaPass {
  private static final int REFERENCE_DEPTH_MAX = 200;

  /** The settings of Confluent's config that Funes does not have. */
  private static final List<String> CONTRACT_SETTINGS =
      List.of(
          "alias",
          "compatibilityGroup",
          "defaultMetadata",
          "overrideMetadata",
          "defaultRuleSet",
          "overrideRuleSet");

  private final RegistrySource source;
  private final RegistryTarget target;
  private final boolean copies;
  private final Map<Version, Match> matches;
  private final Queue<String> pending = new ArrayDeque<>();
  private final Map<String, Subject> opened = new HashMap<>();
  private final List<Deletion> deletions = new ArrayList<>();
  private final SortedMap<String, CheckedItem> items = new TreeMap<>();

  record Version(String subject, int number) {}

  /** A version that is the same on both sides, and need not be read again. */
  record Match(int id, boolean encrypts) {}

  private record Deletion(Version version, int id) {}

  /** The source's versions that are left to visit, and the copy's that none of them has claimed. */
  private record Subject(
      TreeSet<Integer> left,
      Set<Integer> live,
      Map<Integer, SubjectVersion> stored,
      Set<String> contract) {}

  /**
   * @param matches those of earlier passes, to which this one adds
   */
  SchemaPass(
      RegistrySource source, RegistryTarget target, boolean copies, Map<Version, Match> matches) {
    this.source = source;
    this.target = target;
    this.copies = copies;
    this.matches = matches;
  }

  /** Returns an item for the defaults, each subject, and each subject that those refer to. */
  SortedMap<String, CheckedItem> run(Collection<String> subjects) {
    pending.add(SubjectSelection.DEFAULTS);
    pending.addAll(subjects);
    Set<String> visited = new TreeSet<>();
    while (!pending.isEmpty()) {
      String name = pending.remove();
      if (visited.add(name)) {
        attempt(name, () -> visit(name));
      }
    }
    // A schema has a higher id than those that it refers to, and must be deleted before them.
    deletions.sort(Comparator.comparingInt(Deletion::id).reversed());
    deletions.stream()
        .map(Deletion::version)
        .forEach(
            each -> attempt(each.subject(), () -> target.delete(each.subject(), each.number())));
    return items;
  }

  private void visit(String name) {
    if (source.selection().excluded().contains(name)) {
      items.put(name, CheckedItem.excluded(name, "named by --exclude-subject"));
    } else if (name.equals(SubjectSelection.DEFAULTS)) {
      visitConfig(name, "", new TreeSet<>());
    } else {
      Subject subject = visitVersions(name, Integer.MAX_VALUE, 0);
      for (SubjectVersion extra : subject.stored().values()) {
        if (!extra.deleted()) {
          throw new MirrorException("version " + extra.version() + " exists only here");
        }
      }
      if (!items.containsKey(name)) { // A subject that is not a copy keeps its own mode.
        visitConfig(name, name, subject.contract());
      }
    }
  }

  private Subject visitVersions(String name, int last, int depth) {
    Subject subject = opened.computeIfAbsent(name, this::open);
    while (!subject.left().isEmpty() && subject.left().first() <= last) {
      Version version = new Version(name, subject.left().removeFirst());
      attempt(name, () -> visitVersion(subject, version, depth));
    }
    return subject;
  }

  private Subject open(String name) {
    // In this order, a version that is added meanwhile looks neither surplus nor deleted.
    Map<Integer, SubjectVersion> stored = new TreeMap<>();
    target.versions(name).forEach(each -> stored.put(each.version(), each));
    var all = new TreeSet<>(source.versions(name, true));
    if (all.isEmpty()) {
      throw new MirrorException("the source returns no version of subject " + name);
    }
    return new Subject(all, Set.copyOf(source.versions(name, false)), stored, new TreeSet<>());
  }

  private void visitVersion(Subject subject, Version version, int depth) {
    boolean live = subject.live().contains(version.number());
    SubjectVersion stored = subject.stored().remove(version.number());
    Match match = matches.get(version);
    boolean missing = stored == null || (stored.deleted() && live);
    // The latest id shows whether the subject was deleted permanently and used again.
    if (missing || match == null || subject.left().isEmpty()) {
      SourceVersion original = source.version(version.subject(), version.number());
      visitReferences(original, depth);
      if (stored != null) {
        target.requireSame(original, stored);
      }
      if (missing) {
        repair("version " + version.number() + " is missing", () -> target.add(original));
      } else if (target.lacksGuid(original)) {
        repair("version " + version.number() + " has another GUID", () -> target.add(original));
        stored = null; // The import has made it live.
      } else if (copies && match == null) {
        target.endImport(version.subject());
      }
      if (copies && match == null) {
        target.copySemantics(original);
      }
      match = new Match(original.id(), original.encrypts());
      matches.put(version, match);
    }
    if (match.encrypts()) {
      subject.contract().add("the keys of its ENCRYPT rule");
    }
    if (!live && (stored == null || !stored.deleted())) {
      Deletion deletion = new Deletion(version, match.id());
      repair(
          "version " + version.number() + " is deleted only in the source",
          () -> deletions.add(deletion));
    }
  }

  private void visitReferences(SourceVersion version, int depth) {
    if (depth > REFERENCE_DEPTH_MAX) {
      throw new MirrorException("references nest more than " + REFERENCE_DEPTH_MAX + " deep");
    }
    for (SchemaReference reference : version.schema().references()) {
      pending.add(reference.subject());
      if (!source.selection().excluded().contains(reference.subject())) {
        visitVersions(reference.subject(), reference.version(), depth + 1);
      }
    }
  }

  private void visitConfig(String name, String subject, Set<String> contract) {
    JsonNode config = source.config(subject);
    String level = config.path("compatibilityLevel").asText("");
    Compatibility own =
        level.isEmpty() ? null : RegistrySource.constant(Compatibility.class, level);
    Compatibility expected = own == null ? target.admin().compatibility("") : own;
    Compatibility actual = target.admin().compatibility(subject);
    if (actual != expected) {
      repair(
          "the compatibility mode is %s instead of %s".formatted(actual, expected),
          () -> target.admin().setCompatibility(subject, own));
    } else if (copies
        && own != null
        && !subject.isEmpty()
        && own == target.admin().compatibility("")) {
      target.admin().setCompatibility(subject, own); // It must outlast a change of the default.
    }
    CONTRACT_SETTINGS.stream().filter(key -> hasValue(config.path(key))).forEach(contract::add);
    String loss = contract.isEmpty() ? "" : "Funes cannot keep " + String.join(", ", contract);
    items.put(
        name,
        contract.isEmpty() || source.selection().ignoredContracts().contains(name)
            ? CheckedItem.same(name, loss)
            : CheckedItem.different(name, loss + "; --ignore-contract accepts that"));
  }

  private static boolean hasValue(JsonNode json) {
    return json.isContainerNode()
        ? json.valueStream().anyMatch(SchemaPass::hasValue)
        : !json.asText("").isEmpty();
  }

  private void repair(String difference, Runnable change) {
    if (!copies) {
      throw new MirrorException(difference);
    }
    change.run();
  }

  /** Keeps a subject's first difference. An outage ends the pass. */
  private void attempt(String name, Runnable step) {
    try {
      step.run();
    } catch (FunesException | MirrorException e) {
      if ((e instanceof FunesException failure && MirrorTarget.isTemporary(failure))
          || (e instanceof MirrorException outage
              && outage.kind() == MirrorException.Kind.UNREACHABLE)) {
        throw e;
      }
      items.merge(
          name,
          CheckedItem.different(name, e.getMessage() + "; --exclude-subject leaves it out"),
          (earlier, later) -> earlier.differs() ? earlier : later);
    }
  }
}
