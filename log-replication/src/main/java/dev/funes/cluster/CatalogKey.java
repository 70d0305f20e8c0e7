package dev.funes.cluster;

/** Names an entry of the {@link Catalog}. Keys sort by kind and then by name. */
public record CatalogKey(CatalogKind kind, String name) implements Comparable<CatalogKey> {
  /** The limit on the length of a stored name, in characters. */
  public static final int NAME_LENGTH_MAX = 4_096;

  @Override
  public int compareTo(CatalogKey other) {
    int byKind = kind.compareTo(other.kind);
    return byKind != 0 ? byKind : name.compareTo(other.name);
  }
}
