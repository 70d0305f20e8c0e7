package dev.funes.cli.request;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.FunesException;
import dev.funes.client.RecordPosition;
import dev.funes.client.Replier;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Explains a request timeout from the committed offsets of the topic's repliers. */
final class ReplierDiagnosis {
  private ReplierDiagnosis() {}

  /** Returns a suffix for the timeout message, or an empty string. */
  static String describe(
      ConnectionOptions connection, String topic, @Nullable RecordPosition request) {
    if (request == null) {
      return "";
    }
    String group = Replier.defaultGroup(topic);
    try (Admin admin = connection.admin()) {
      for (CommittedOffset committed : admin.committedOffsets(group, List.of(topic))) {
        if (committed.partition().partition() == request.partition()) {
          return committed.offset() > request.offset()
              ? "; group " + group + " has read the request"
              : "; group %s has only committed offset %d and has not finished processing the request"
                  .formatted(group, committed.offset());
        }
      }
      return "; group "
          + group
          + " has no committed offset for this partition; check that a replier is running";
    } catch (FunesException e) {
      return ""; // The diagnosis is optional and must not hide the timeout.
    }
  }
}
