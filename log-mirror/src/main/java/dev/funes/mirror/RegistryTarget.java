package dev.funes.mirror;

import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.RegistryMode;
import dev.funes.client.SchemaAdmin;
import dev.funes.client.Semantics;
import dev.funes.client.SubjectVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;

/** The registry that receives copies. Thread-safe. */
record RegistryTarget(SchemaAdmin admin) {

  /** Includes the soft-deleted versions. */
  List<SubjectVersion> versions(String subject) {
    try {
      return admin.describe(subject, true).versions();
    } catch (FunesException e) {
      if (e.code() == ErrorCode.UNKNOWN_SUBJECT) {
        return List.of();
      }
      throw e;
    }
  }

  /** Adds a version, or makes a soft-deleted one live again. */
  void add(SourceVersion version) {
    String subject = version.subject();
    RegistryMode mode = admin.mode(subject);
    admin.setMode(subject, RegistryMode.IMPORT, true);
    try {
      admin.importSchema(subject, version.number(), version.id(), version.schema());
    } finally {
      admin.setMode(
          subject, mode == RegistryMode.IMPORT || mode == admin.mode("") ? null : mode, true);
    }
  }

  /** Safe to repeat, because it writes nothing if the copy has them. */
  void copySemantics(SourceVersion version) {
    if (version.isLegacy("schema")) {
      admin.setSemantics(version.id(), Semantics.LEGACY);
    }
    if (version.isLegacy("subject")) {
      admin.setSemantics(version.subject(), Semantics.LEGACY);
    }
  }

  /** An earlier copier may have been killed before it reset the mode. */
  void endImport(String subject) {
    if (admin.mode(subject) == RegistryMode.IMPORT) {
      admin.setMode(subject, null, true);
    }
  }

  void delete(String subject, int number) {
    try {
      admin.delete(subject, number, false);
    } catch (FunesException e) {
      if (e.code() != ErrorCode.SCHEMA_SOFT_DELETED) {
        throw e;
      }
    }
  }

  /** Throws {@link MirrorException} unless the stored version has the same id and schema. */
  void requireSame(SourceVersion version, SubjectVersion stored) {
    if (stored.id() != version.id()) {
      throw new MirrorException(
          "version %d has the id %d here, and %d in the source"
              .formatted(version.number(), stored.id(), version.id()));
    }
    var original = version.schema();
    var copy = admin.get(stored.id());
    if (copy.type() != original.type()
        || !Set.copyOf(copy.references()).equals(Set.copyOf(original.references()))
        || !sameJson(copy.metadata(), original.metadata())
        || !sameJson(copy.ruleSet(), original.ruleSet())
        || !(copy.text().strip().equals(original.text().strip()) || isEquivalent(version))) {
      throw new MirrorException("another schema has the id " + version.id());
    }
  }

  /** True if the copy cannot be found by the GUID in the source's records. */
  boolean lacksGuid(SourceVersion version) {
    String guid = version.schema().guid();
    String copied = guid.isEmpty() ? "" : admin.get(version.id()).guid();
    return !copied.isEmpty() && !copied.equalsIgnoreCase(guid);
  }

  /** Only a node can compare texts that differ in layout. */
  private boolean isEquivalent(SourceVersion version) {
    try {
      return admin.lookUp(version.subject(), version.schema(), true).version().id() == version.id();
    } catch (FunesException e) {
      if (e.code() == ErrorCode.UNKNOWN_SCHEMA) {
        return false;
      }
      throw e;
    }
  }

  private static boolean sameJson(String copy, String original) {
    try {
      return RegistrySource.JSON.readTree(copy).equals(RegistrySource.JSON.readTree(original));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
