package dev.funes.chaos.check;

import dev.funes.chaos.history.RecordKey;

/** Formats record keys and their placeholders for findings. */
final class KeyLabels {
  private KeyLabels() {}

  static String text(long key) {
    if (key == LongColumn.NONE) {
      return "nothing";
    }
    return key == FinalLogs.CORRUPT ? "a corrupt record" : RecordKey.text(key);
  }
}
