package dev.funes.server.definitions;

import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.SchemaApi;
import dev.funes.broker.schema.RegistryDraft;
import dev.funes.proto.v1.Compatibility;
import dev.funes.proto.v1.DeleteSchemasRequest;
import dev.funes.proto.v1.ImportSchemaRequest;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.RegistryMode;
import dev.funes.proto.v1.Schema;
import dev.funes.proto.v1.SchemaReference;
import dev.funes.proto.v1.Semantics;
import dev.funes.proto.v1.SetCompatibilityRequest;
import dev.funes.proto.v1.SetRegistryModeRequest;
import dev.funes.proto.v1.SubjectVersion;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.server.config.ConfigSection;
import dev.funes.server.definitions.SubjectDefinition.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The schemas of a file, and the defaults of the registry. Each step is first made on a draft of
 * the registry.
 */
final class SchemaSection {
  static final String KEY = "schemas";
  static final String REGISTRY = "registry";

  /** The subject that stands for the defaults. */
  private static final String DEFAULTS = "";

  /** Each version has its own limit, but a file can have thousands. */
  private static final int CHECK_MINUTES_MAX = 5;

  private final ClusterAccess cluster;
  private final Plan plan;
  private final RegistryDraft draft;
  private final SchemaApi api;
  private final Map<String, SubjectDefinition> listed = new LinkedHashMap<>();

  /** The subjects whose history is copied with its ids, and the modes that they had before. */
  private final Map<String, RegistryMode> imported = new HashMap<>();

  SchemaSection(ClusterAccess cluster, Plan plan, RegistryDraft draft) {
    this.cluster = cluster;
    this.plan = plan;
    this.draft = draft;
    this.api = cluster.broker().schemas();
  }

  void export(Map<String, Object> file) {
    file.put(
        REGISTRY,
        new Fields()
            .put("compatibility", FileValues.word(draft.compatibility(DEFAULTS)))
            .put("mode", FileValues.word(draft.mode(DEFAULTS)), "readwrite")
            .written());
    file.put(KEY, visible().map(name -> SubjectDefinition.written(draft, name)).toList());
  }

  void plan(ConfigSection file) {
    if (file.has(REGISTRY)) {
      ConfigSection entry = file.section(REGISTRY);
      listed.put(
          DEFAULTS,
          new SubjectDefinition(
              entry.mapping().line(),
              DEFAULTS,
              FileValues.choice(entry, "compatibility", Compatibility.COMPATIBILITY_BACKWARD),
              FileValues.choice(entry, "mode", RegistryMode.REGISTRY_MODE_READWRITE),
              Semantics.SEMANTICS_UNSPECIFIED,
              List.of()));
      entry.rejectUnknownKeys();
    }
    for (ConfigSection entry : FileValues.entries(file, KEY)) {
      SubjectDefinition subject = SubjectDefinition.parse(entry);
      SubjectDefinition first = listed.put(subject.name(), subject);
      if (first != null) {
        throw entry.problem("subject", "is already defined on line " + first.line());
      }
    }
    forEachSubject(this::open);
    addVersions();
    forEachSubject(this::compareLatest);
    forEachSubject(new SemanticsSteps(cluster, plan, draft)::add);
    forEachSubject(subject ->
        Optional.ofNullable(imported.get(subject.name()))
            .ifPresent(mode -> setMode(subject.name(), mode, Plan.Phase.SCHEMAS)));
  }

  /** Soft-deletes subjects, so that their ids still decode records. */
  void prune(Set<String> inUse, Exclusions exclusions) {
    List<String> unlisted =
        visible()
            .filter(name -> !exclusions.contains(name))
            .filter(name -> !listed.containsKey(name) && !draft.versions(name).isEmpty())
            .collect(Collectors.toCollection(ArrayList::new));
    int before;
    do { // A subject can go once those that refer to it have.
      before = unlisted.size();
      unlisted.stream()
          .filter(name -> !inUse.contains(name))
          .forEach(name -> plan.at(0, "pruning schema " + name, () -> deleteIfUnreferenced(name)));
      unlisted.removeIf(name -> draft.versions(name).isEmpty());
    } while (unlisted.size() < before);
    unlisted.forEach(
        name -> plan.note("schema " + name + " is not pruned: a topic or another schema uses it"));
  }

  /** Sets the modes that would have blocked the other steps. */
  void lock() {
    forEachSubject(subject -> changeMode(subject, Plan.Phase.REGISTRY_LOCK));
  }

  private void open(SubjectDefinition subject) {
    String name = subject.name();
    if (!name.isEmpty()) {
      cluster.require(Operation.DESCRIBE, Resource.subject(name));
    }
    boolean wasImporting = draft.effectiveMode(name) == RegistryMode.REGISTRY_MODE_IMPORT;
    if (subject.mode() == RegistryMode.REGISTRY_MODE_UNSPECIFIED
        || subject.mode() == RegistryMode.REGISTRY_MODE_READWRITE) {
      changeMode(subject, Plan.Phase.SCHEMAS);
    }
    if (draft.compatibility(name) != subject.compatibility()) {
      listSetting(name, "compatibility", draft.compatibility(name), subject.compatibility());
      var request =
          SetCompatibilityRequest.newBuilder()
              .setSubject(name)
              .setCompatibility(subject.compatibility())
              .build();
      draft.apply(request);
      plan.step(Plan.Phase.SCHEMAS, () -> api.setCompatibility(cluster.context(), request));
    }
    // An import skips the compatibility check, so it only fills a new subject or resumes doing so.
    if (!subject.versions().isEmpty()
        && cluster.allows(Operation.ALTER_CONFIGS, Resource.CLUSTER)
        && cluster.allows(Operation.ALTER_CONFIGS, Resource.subject(name))
        && (wasImporting
            || (draft.versions(name).isEmpty()
                && draft.effectiveMode(name) == RegistryMode.REGISTRY_MODE_READWRITE))) {
      imported.put(name, draft.mode(name));
    }
  }

  /** Adds each version after those that it refers to. */
  private void addVersions() {
    PendingVersions pending = new PendingVersions(listed.values(), this::exists);
    long startNanos = System.nanoTime();
    while (!pending.isEmpty()) {
      if (System.nanoTime() - startNanos > TimeUnit.MINUTES.toNanos(CHECK_MINUTES_MAX)) {
        throw Plan.invalid(
            "checking the schemas took more than "
                + CHECK_MINUTES_MAX
                + " minutes; split the file");
      }
      pending.takeNext(
          (name, version) -> plan.at(version.line(), "schema " + name, () -> add(name, version)));
    }
  }

  /** Registering an earlier schema again does not make it the latest. */
  private void compareLatest(SubjectDefinition subject) {
    if (subject.versions().isEmpty()) {
      return;
    }
    int latest = draft.versions(subject.name()).getLast().getVersion();
    if (!draft.has(subject.name(), latest, subject.versions().getLast().schema())) {
      plan.note(
          "schema %s: the latest version is %d, which differs from the last one in the file; to revert, delete the later versions with 'funes schema delete'"
              .formatted(subject.name(), latest));
    }
  }

  private boolean exists(SchemaReference reference) {
    return draft.versions(reference.getSubject()).stream()
        .anyMatch(each -> each.getVersion() == reference.getVersion());
  }

  private void add(String name, Version version) {
    Schema schema = version.schema();
    schema
        .getReferencesList()
        .forEach(each -> cluster.require(Operation.DESCRIBE, Resource.subject(each.getSubject())));
    if (draft.has(name, version.number(), schema)) {
      return;
    }
    cluster.require(Operation.WRITE, Resource.subject(name));
    RegistryMode usual = imported.get(name);
    SubjectVersion added;
    if (usual != null && version.id() != 0) {
      setMode(name, RegistryMode.REGISTRY_MODE_IMPORT, Plan.Phase.SCHEMAS);
      var request =
          ImportSchemaRequest.newBuilder()
              .setSubject(name)
              .setSchema(schema)
              .setVersion(version.number())
              .setId(draft.idFor(schema, version.id()))
              .build();
      added = draft.apply(request);
      plan.step(Plan.Phase.SCHEMAS, () -> api.importSchema(cluster.context(), request));
    } else {
      if (usual != null) {
        setMode(name, usual, Plan.Phase.SCHEMAS);
      }
      var request =
          RegisterSchemaRequest.newBuilder()
              .setSubject(name)
              .setSchema(schema)
              .setVersion(version.number())
              .build();
      added = draft.apply(request);
      plan.step(Plan.Phase.SCHEMAS, () -> api.register(cluster.context(), request));
    }
    String shown = name + " version " + added.getVersion();
    plan.change("create", "schema", shown, List.of());
    if (version.id() != 0 && version.id() != added.getId()) {
      plan.note(
          "schema %s gets the id %d instead of %d".formatted(shown, added.getId(), version.id()));
    }
  }

  private void deleteIfUnreferenced(String name) {
    try {
      draft.softDelete(name);
    } catch (BrokerException e) {
      if (e.error().code() == ErrorCode.SCHEMA_IN_USE) {
        return;
      }
      throw e;
    }
    cluster.require(Operation.DELETE, Resource.subject(name));
    plan.change("delete", "schema", name, List.of());
    plan.step(
        Plan.Phase.SCHEMA_DELETIONS,
        () ->
            api.delete(
                cluster.context(), DeleteSchemasRequest.newBuilder().setSubject(name).build()));
  }

  private void changeMode(SubjectDefinition subject, Plan.Phase phase) {
    if (draft.mode(subject.name()) != subject.mode()) {
      listSetting(subject.name(), "mode", draft.mode(subject.name()), subject.mode());
      setMode(subject.name(), subject.mode(), phase);
    }
  }

  private void setMode(String name, RegistryMode mode, Plan.Phase phase) {
    if (draft.mode(name) != mode) {
      if (mode == RegistryMode.REGISTRY_MODE_IMPORT) {
        cluster.require(Operation.ALTER_CONFIGS, Resource.CLUSTER);
      }
      var request =
          SetRegistryModeRequest.newBuilder().setSubject(name).setMode(mode).setForce(true).build();
      draft.apply(request);
      plan.step(phase, () -> api.setMode(cluster.context(), request));
    }
  }

  private void listSetting(String name, String key, Enum<?> before, Enum<?> after) {
    cluster.require(
        Operation.ALTER_CONFIGS, name.isEmpty() ? Resource.CLUSTER : Resource.subject(name));
    String detail = key + ": " + FileValues.word(before) + " -> " + FileValues.word(after);
    plan.change(
        "alter",
        name.isEmpty() ? REGISTRY : "schema",
        name.isEmpty() ? "defaults" : name,
        List.of(detail.replace("unspecified", "(not set)")));
  }

  private void forEachSubject(Consumer<SubjectDefinition> work) {
    listed.forEach((name, subject) ->
        plan.at(
            subject.line(),
            name.isEmpty() ? REGISTRY : "schema " + name,
            () -> work.accept(subject)));
  }

  private Stream<String> visible() {
    return draft.subjects().stream()
        .filter(name -> cluster.allows(Operation.DESCRIBE, Resource.subject(name)))
        .filter(name ->
            !draft.versions(name).isEmpty()
                || draft.mode(name).getNumber() != 0
                || draft.compatibility(name).getNumber() != 0);
  }
}
