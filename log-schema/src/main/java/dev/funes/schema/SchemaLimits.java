package dev.funes.schema;

/** The limits of schemas and of the values that they describe. */
public final class SchemaLimits {
  /** The size of one schema text in UTF-8. */
  public static final int SCHEMA_BYTES_MAX = 1 << 20;

  /** The size of one XSD, which in a standard is mostly annotations. */
  public static final int XSD_BYTES_MAX = 4 << 20;

  /** The number of schemas that one schema refers to, directly or not. */
  public static final int REFERENCES_MAX = 100;

  /**
   * The size of a schema together with all that it refers to. The annotations of an XSD do not
   * count.
   */
  public static final int TOTAL_BYTES_MAX = 1 << 20;

  /** The nesting of a schema text and of a value. */
  public static final int DEPTH_MAX = 64;

  /** The size of a value. */
  public static final int VALUE_BYTES_MAX = 16 << 20;

  /** The fields and items of one value. */
  public static final int ITEMS_MAX = 500_000;

  /** The characters of a number. */
  public static final int NUMBER_CHARS_MAX = 1000;

  /** The characters of a value that is decoded to JSON. */
  public static final int JSON_CHARS_MAX = 32 << 20;

  private SchemaLimits() {}

  public static int bytesMax(SchemaType type) {
    return type == SchemaType.XSD ? XSD_BYTES_MAX : SCHEMA_BYTES_MAX;
  }

  /** The size of a text together with all that it refers to, including annotations. */
  public static int totalBytesMax(SchemaType type) {
    return type == SchemaType.XSD ? 2 * XSD_BYTES_MAX : TOTAL_BYTES_MAX;
  }
}
