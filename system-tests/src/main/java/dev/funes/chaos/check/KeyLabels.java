package dev.funes.chaos.check;

import dev.funes.chaos.history.RecordKey;

/** Words for what stands in the place of a key. */
final class KeyLabels {
  private KeyLabels() {}

  static String text(long key) {
    if (key == LongColumn.NONE) {
      return "nothing";
    }
    return key == FinalLogs.DAMAGED ? "a corrupt record" : RecordKey.text(key);
  }
}
