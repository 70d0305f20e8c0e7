package dev.funes.broker.schema;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogKey;
import dev.funes.proto.v1.Compatibility;
import dev.funes.proto.v1.RegistryMode;
import dev.funes.proto.v1.StoredSubject;
import dev.funes.proto.v1.SubjectVersion;
import java.util.List;

/** The versions of one subject. Lookups throw {@link BrokerException}. Immutable. */
record SubjectHistory(String name, StoredSubject stored) {

  static final int LATEST = 0;

  /** Oldest first. */
  List<SubjectVersion> list(boolean includeDeleted) {
    return stored.getVersionsList().stream()
        .filter(version -> includeDeleted || !version.getDeleted())
        .map(version -> version.toBuilder().setSubject(name).build())
        .toList();
  }

  boolean exists(boolean includeDeleted) {
    for (SubjectVersion version : stored.getVersionsList()) {
      if (includeDeleted || !version.getDeleted()) {
        return true;
      }
    }
    return false;
  }

  /** Like {@link #list}, but fails if there are none. */
  List<SubjectVersion> require(boolean includeDeleted) {
    List<SubjectVersion> versions = list(includeDeleted);
    if (versions.isEmpty()) {
      throw error(ErrorCode.UNKNOWN_SUBJECT, "subject", "subject " + name + " does not exist");
    }
    return versions;
  }

  SubjectVersion require(int number, boolean includeDeleted) {
    if (number < 0) {
      throw error(
          ErrorCode.INVALID_ARGUMENT,
          "version",
          "version must be 1 or more, or 0 for the latest, was " + number);
    }
    return require(includeDeleted).reversed().stream()
        .filter(version -> number == LATEST || version.getVersion() == number)
        .findFirst()
        .orElseThrow(() ->
            error(
                ErrorCode.UNKNOWN_SCHEMA_VERSION,
                "version",
                "subject %s has no version %d".formatted(name, number)));
  }

  boolean inheritsMode() {
    return stored.getMode() == RegistryMode.REGISTRY_MODE_UNSPECIFIED;
  }

  boolean inheritsCompatibility() {
    return stored.getCompatibility() == Compatibility.COMPATIBILITY_UNSPECIFIED;
  }

  SubjectHistory with(List<SubjectVersion> versions) {
    StoredSubject.Builder changed = stored.toBuilder().clearVersions();
    versions.forEach(version -> changed.addVersions(version.toBuilder().clearSubject()));
    return new SubjectHistory(name, changed.build());
  }

  SubjectHistory with(Compatibility compatibility) {
    return new SubjectHistory(name, stored.toBuilder().setCompatibility(compatibility).build());
  }

  SubjectHistory with(RegistryMode mode) {
    return new SubjectHistory(name, stored.toBuilder().setMode(mode).build());
  }

  /** Adds the step that stores this subject. */
  CatalogChange storeAfter(CatalogChange change) {
    CatalogKey key = RegistrySnapshot.key("subject", name);
    return stored.getVersionsCount() == 0 && inheritsCompatibility() && inheritsMode()
        ? change.delete(key, CatalogChange.ANY)
        : change.put(key, CatalogChange.ANY, stored.toByteArray());
  }

  static BrokerException error(ErrorCode code, String field, String message) {
    return new BrokerException(BrokerErrors.of(code, message).withField(field));
  }
}
