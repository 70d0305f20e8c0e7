package dev.funes.server.definitions;

import dev.funes.server.config.ConfigNumbers;
import dev.funes.server.config.ConfigSection;
import dev.funes.server.config.YamlValue;
import java.util.List;

/** Reads and writes numbers with their units, without loss. A word stands for -1. */
enum Amount {
  COUNT(ConfigNumbers.COUNT, "unlimited"),
  SIZE(ConfigNumbers.BYTES, "unlimited"),

  DURATION(ConfigNumbers.MILLIS, "forever");

  private final ConfigNumbers numbers;
  private final String noLimit;

  Amount(ConfigNumbers numbers, String noLimit) {
    this.numbers = numbers;
    this.noLimit = noLimit;
  }

  long read(ConfigSection entry, String key, long absent) {
    return read(entry, key, Long.MAX_VALUE, absent);
  }

  long read(ConfigSection entry, String key, long max, long absent) {
    entry.rejectEmpty(key, "give it one, or remove the key");
    String text = entry.value(key) instanceof YamlValue.Scalar scalar ? scalar.text() : "";
    if (text.equalsIgnoreCase(noLimit) || text.equals("-1")) {
      return -1;
    }
    if (this == DURATION && ConfigNumbers.COUNT.parse(text).orElse(0) > 0) {
      throw entry.problem(key, "needs a unit, as in 500ms, 30s or 7d");
    }
    return entry.number(key, numbers, 0, max, absent);
  }

  Object write(long value) {
    if (value == -1) {
      return noLimit;
    }
    List<String> units =
        switch (this) {
          case COUNT -> List.of();
          case SIZE -> List.of("GiB", "MiB", "KiB");
          case DURATION -> List.of("d", "h", "m", "s", "ms");
        };
    for (String unit : units) {
      long size = numbers.parse("1" + unit).orElseThrow();
      if (value > 0 && value % size == 0) {
        return value / size + unit;
      }
    }
    return value;
  }
}
