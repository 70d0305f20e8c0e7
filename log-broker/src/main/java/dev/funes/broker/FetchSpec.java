package dev.funes.broker;

import java.util.List;

/**
 * What a fetch reads.
 *
 * @param follow true to wait for new records; false to stop at the current end offsets
 * @param responseBytesMax the approximate size limit of one result; 0 for the default
 * @param decoded true for records; false for batches as they are stored
 * @param filter an expression that selects decoded records; empty for all records
 */
public record FetchSpec(
    List<FetchRange> ranges, boolean follow, int responseBytesMax, boolean decoded, String filter) {
  public FetchSpec {
    ranges = List.copyOf(ranges);
  }
}
