package dev.funes.fuzz;

import dev.funes.filter.Filter;
import dev.funes.filter.FilterCostException;
import dev.funes.filter.InvalidFilterException;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import java.nio.file.Path;
import java.util.List;

/** A filter expression, a NUL and the value of a record. */
final class FilterTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds(Path node) {
    String value = "\0{\"a\":[1,2.5,{\"b\":null}],\"s\":\"x+\"}";
    return FuzzTarget.utf8(
        "json.a.exists(x, x * 2 > 18446744073709551616 % 7) || has(json.s)" + value,
        "value.matches(json.s) && headers['h'] != null && search_text.contains(r'a')" + value,
        "timestamp - duration('1h') < timestamp('2030-01-01T00:00:00Z') ? key in ['k'] : {1: b'a'}[int(offset)] == key_bytes"
            + value);
  }

  @Override
  public void parse(byte[] input) {
    byte[] value = FuzzTarget.tail(input);
    try {
      var _ =
          Filter.compile(FuzzTarget.head(input))
              .evaluate("t", 0, new LogRecord(1, 1, value, value, List.of(new Header("h", value))));
    } catch (InvalidFilterException | FilterCostException rejected) {
      // The response to an invalid or costly filter.
    }
  }
}
