package dev.funes.server.definitions;

import dev.funes.broker.schema.RegistryDraft;
import dev.funes.proto.v1.Semantics;
import dev.funes.proto.v1.SetSemanticsRequest;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;

/**
 * Plans the key {@code semantics} of subjects and versions. Without it, they keep what they have.
 */
record SemanticsSteps(ClusterAccess cluster, Plan plan, RegistryDraft draft) {
  /** The draft must have the subject's versions. */
  void add(SubjectDefinition subject) {
    String name = subject.name();
    if (differs(subject.semantics(), draft.semantics().isLegacySubject(name))) {
      cluster.require(Operation.ALTER_CONFIGS, Resource.subject(name));
      choose(name, SetSemanticsRequest.newBuilder().setSubject(name), subject.semantics());
    }
    subject.versions().stream()
        .filter(version -> version.semantics() != Semantics.SEMANTICS_UNSPECIFIED)
        .forEach(version -> add(name, version));
  }

  private void add(String subject, SubjectDefinition.Version version) {
    int id = draft.idOf(subject, version.number(), version.schema());
    if (!differs(version.semantics(), draft.semantics().isLegacySchema(id))) {
      return;
    }
    String shown = subject + " id " + id;
    if (version.id() != 0 && version.id() != id) {
      plan.note(
          "schema %s keeps its semantics, because those of the file are for the id %d"
              .formatted(shown, version.id()));
      return;
    }
    cluster.require(Operation.ALTER_CONFIGS, Resource.CLUSTER);
    choose(shown, SetSemanticsRequest.newBuilder().setSchemaId(id), version.semantics());
  }

  private void choose(String shown, SetSemanticsRequest.Builder object, Semantics wanted) {
    SetSemanticsRequest request = object.setSemantics(wanted).build();
    draft.apply(request);
    String change =
        wanted == Semantics.SEMANTICS_LEGACY ? "current -> legacy" : "legacy -> current";
    plan.change("alter", "schema", shown, List.of("semantics: " + change));
    plan.step(
        Plan.Phase.SCHEMAS,
        () -> cluster.broker().schemas().setSemantics(cluster.context(), request));
  }

  private static boolean differs(Semantics wanted, boolean isLegacy) {
    return wanted == (isLegacy ? Semantics.SEMANTICS_CURRENT : Semantics.SEMANTICS_LEGACY);
  }
}
