package dev.funes.store;

import java.util.List;
import java.util.Optional;

/**
 * Immutable objects under keys, in a directory or an S3-compatible store. Any thread may call it,
 * and every call blocks.
 *
 * <p>A key consists of names from {@code [a-zA-Z0-9._-]}, separated by slashes. A name does not
 * start with a dot, and a key is never used as the directory of another key.
 */
public interface ObjectStore extends AutoCloseable {

  /**
   * Stores an object, replacing any other under the key. The object appears completely or not at
   * all, and is durable when the call returns. The source is read once, in order.
   */
  void put(String key, long sizeBytes, ByteSource source) throws StoreException;

  default void put(String key, byte[] content) throws StoreException {
    put(key, content.length, ByteSource.of(content));
  }

  /** Reads a whole object, which must be small enough for the heap. */
  byte[] get(String key) throws StoreException;

  /** Reads exactly {@code length} bytes. An object that ends before them counts as damaged. */
  byte[] get(String key, long position, int length) throws StoreException;

  Optional<ObjectInfo> stat(String key) throws StoreException;

  /**
   * Lists all objects below a prefix, ordered by key.
   *
   * @param prefix empty, or ending in a slash
   */
  List<ObjectInfo> list(String prefix) throws StoreException;

  /** Deletes an object if it exists. */
  void delete(String key) throws StoreException;

  /** Discards what interrupted uploads left below a prefix, if they began before the given time. */
  void discardUnfinished(String prefix, long beforeMillis) throws StoreException;

  @Override
  void close();
}
