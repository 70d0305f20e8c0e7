package dev.funes.store;

/**
 * Describes one object.
 *
 * @param modifiedMillis when the object was written, by the store's clock
 */
public record ObjectInfo(String key, long sizeBytes, long modifiedMillis) {}
