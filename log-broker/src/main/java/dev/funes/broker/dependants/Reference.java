package dev.funes.broker.dependants;

import dev.funes.cluster.CatalogKey;

/** A path that messages take from one queue or exchange to another. The target need not exist. */
public record Reference(CatalogKey source, Relation relation, CatalogKey target) {
  /** Why the messages take the path. */
  public enum Relation {
    DEAD_LETTERS("dead-letters", "sends its dead letters to"),
    ALTERNATE("alternate", "sends its unroutable messages to"),
    SUBSCRIPTION("subscription", "has a subscription for"),
    BINDING("binding", "has a binding to");

    private final String label;
    private final String phrase;

    Relation(String label, String phrase) {
      this.label = label;
      this.phrase = phrase;
    }

    public String label() {
      return label;
    }

    /** Stands between the names of the source and the target. */
    public String phrase() {
      return phrase;
    }
  }
}
