package dev.funes.broker.schema;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.CatalogChange;
import dev.funes.proto.v1.Compatibility;
import dev.funes.proto.v1.RegistryMode;
import dev.funes.proto.v1.SetCompatibilityRequest;
import dev.funes.proto.v1.SetCompatibilityResponse;
import dev.funes.proto.v1.SetRegistryModeRequest;
import dev.funes.proto.v1.SetRegistryModeResponse;
import java.util.List;

/** Plans changes of the modes of subjects and of their defaults. Throws {@link BrokerException}. */
final class RegistrySettings {
  private RegistrySettings() {}

  static RegistryPlan<SetCompatibilityResponse> setCompatibility(
      SetCompatibilityRequest request, RegistrySnapshot registry) {
    Compatibility mode = request.getCompatibility();
    if (mode == Compatibility.UNRECOGNIZED) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "compatibility", "unknown compatibility mode " + request.getCompatibilityValue()));
    }
    requireWritable(request.getSubject(), registry);
    var response = SetCompatibilityResponse.newBuilder();
    if (request.getSubject().isEmpty()) {
      response
          .setPrevious(registry.defaultCompatibility())
          .setCompatibility(
              mode == Compatibility.COMPATIBILITY_UNSPECIFIED
                  ? Compatibility.COMPATIBILITY_BACKWARD
                  : mode);
      return new RegistryPlan<>(
          CatalogChange.NONE.require(RegistrySnapshot.ROOT, registry.version()),
          registry.root().toBuilder().setCompatibility(mode).build(),
          response.build());
    }
    SubjectHistory before = registry.subject(SubjectName.require(request.getSubject()));
    SubjectHistory after = before.with(mode);
    response
        .setPrevious(before.stored().getCompatibility())
        .setCompatibility(registry.compatibility(after));
    return new RegistryPlan<>(
        after.equals(before) ? CatalogChange.NONE : after.storeAfter(CatalogChange.NONE),
        registry.root(),
        response.build());
  }

  static RegistryPlan<SetRegistryModeResponse> setMode(
      SetRegistryModeRequest request, RegistrySnapshot registry) {
    RegistryMode mode = request.getMode();
    if (mode == RegistryMode.UNRECOGNIZED) {
      throw new BrokerException(
          BrokerErrors.invalid("mode", "unknown mode " + request.getModeValue()));
    }
    String name = request.getSubject();
    RegistryMode current = modeOf(name, registry);
    RegistryMode effective =
        mode == RegistryMode.REGISTRY_MODE_UNSPECIFIED
            ? RegistryMode.REGISTRY_MODE_READWRITE
            : mode;
    if (mode == RegistryMode.REGISTRY_MODE_IMPORT
        && current != mode
        && !request.getForce()
        && (name.isEmpty() ? registry.subjectNames("") : List.of(name))
            .stream().anyMatch(each -> !registry.subject(each).list(false).isEmpty())) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "mode",
              scope(name)
                  + " already has schemas, whose ids may conflict; use force to import anyway"));
    }
    var response = SetRegistryModeResponse.newBuilder();
    if (name.isEmpty()) {
      return new RegistryPlan<>(
          CatalogChange.NONE.require(RegistrySnapshot.ROOT, registry.version()),
          registry.root().toBuilder().setMode(mode).build(),
          response.setPrevious(current).setMode(effective).build());
    }
    SubjectHistory before = registry.subject(name);
    SubjectHistory after = before.with(mode);
    return new RegistryPlan<>(
        after.equals(before) ? CatalogChange.NONE : after.storeAfter(CatalogChange.NONE),
        registry.root(),
        response.setPrevious(before.stored().getMode()).setMode(registry.mode(after)).build());
  }

  /** The mode that applies to a subject, or the default if the subject is empty. */
  static RegistryMode modeOf(String subject, RegistrySnapshot registry) {
    return subject.isEmpty()
        ? registry.defaultMode()
        : registry.mode(registry.subject(SubjectName.require(subject)));
  }

  static void requireWritable(String subject, RegistrySnapshot registry) {
    if (modeOf(subject, registry) != RegistryMode.REGISTRY_MODE_IMPORT) {
      requireMode(RegistryMode.REGISTRY_MODE_READWRITE, "this change", subject, registry);
    }
  }

  static void requireMode(
      RegistryMode needed, String change, String subject, RegistrySnapshot registry) {
    RegistryMode mode = modeOf(subject, registry);
    if (mode != needed) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "mode",
              "%s is in the mode %s, but %s needs %s"
                  .formatted(scope(subject), word(mode), change, word(needed))));
    }
  }

  private static String scope(String subject) {
    return subject.isEmpty() ? "the registry" : "subject " + subject;
  }

  private static String word(RegistryMode mode) {
    return mode.name().replace("REGISTRY_MODE_", "");
  }
}
