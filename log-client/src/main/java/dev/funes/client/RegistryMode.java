package dev.funes.client;

/** The changes that a subject of the schema registry accepts. */
public enum RegistryMode {
  /** The registry assigns ids. */
  READWRITE,
  /** No new versions, deletions or changes of compatibility. */
  READONLY,
  /** Like READONLY. As the default, it also applies to subjects that have their own mode. */
  READONLY_OVERRIDE,
  /** New versions come only from {@link SchemaAdmin#importSchema}. */
  IMPORT,
  /** A mode from a newer node. It is not valid in a request. */
  UNKNOWN
}
