package dev.funes.cluster;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A definition in the {@link Catalog}.
 *
 * @param id the version with which it was created; no other entry ever has this id
 * @param version grows with each change of the entry
 * @param topicId the entry is deleted with this topic; 0 if there is none
 * @param ownsTopic true if the topic was created together with the entry
 * @param parents the entry is deleted with any of the entries that have these ids
 * @param value must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // the key and version identify the value
public record CatalogEntry(
    CatalogKey key,
    long id,
    long version,
    long topicId,
    boolean ownsTopic,
    List<Long> parents,
    byte[] value) {

  /** Roughly the heap that an entry takes beside its name and value. Apply depends on it. */
  private static final int OVERHEAD_BYTES = 256;

  public CatalogEntry {
    parents = List.copyOf(parents);
  }

  public String name() {
    return key.name();
  }

  /** Returns the size that counts towards the catalog's limit. */
  public int sizeBytes() {
    return OVERHEAD_BYTES
        + key.name().getBytes(StandardCharsets.UTF_8).length
        + Long.BYTES * parents.size()
        + value.length;
  }
}
