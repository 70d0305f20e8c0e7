package dev.funes.aws.api;

/**
 * The names of a list or map in the two protocols.
 *
 * @param json the name of the JSON member
 * @param query what precedes an item's number in the query protocol, such as {@code Attribute} or
 *     {@code Tags.member}. In XML, the last part names each item and the first their parent.
 * @param key the name of a map entry's key in the query protocol; empty for a list
 * @param value the name of a map entry's value in the query protocol; empty for a list
 */
public record CollectionShape(String json, String query, String key, String value) {
  public static CollectionShape list(String json, String query) {
    return new CollectionShape(json, query, "", "");
  }

  public static CollectionShape map(String json, String query, String key, String value) {
    return new CollectionShape(json, query, key, value);
  }

  /** A list in the style of SNS: {@code name.member.1}. */
  public static CollectionShape members(String name) {
    return list(name, name + ".member");
  }

  /** A map in the style of SNS: {@code name.entry.1.key}. */
  public static CollectionShape entries(String name, String key, String value) {
    return map(name, name + ".entry", key, value);
  }
}
