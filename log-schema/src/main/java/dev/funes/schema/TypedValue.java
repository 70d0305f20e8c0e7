package dev.funes.schema;

/**
 * A scalar or a map in a decoded tree, with the type that its schema declares.
 *
 * @param value its JSON form
 */
public record TypedValue(ValueType type, Object value) {}
