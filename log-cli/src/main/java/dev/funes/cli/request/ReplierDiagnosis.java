package dev.funes.cli.request;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.FunesException;
import dev.funes.client.RecordPosition;
import dev.funes.client.Replier;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds out how far the repliers of a topic are, for those whose request nobody has answered. */
final class ReplierDiagnosis {
  private ReplierDiagnosis() {}

  /** What follows the message of a timeout; empty when there is nothing to say. */
  static String describe(
      ConnectionOptions connection, String topic, @Nullable RecordPosition request) {
    if (request == null) {
      return "";
    }
    String group = Replier.defaultGroup(topic);
    try (Admin admin = connection.admin()) {
      for (CommittedOffset stored : admin.committedOffsets(group, List.of(topic))) {
        if (stored.partition().partition() == request.partition()) {
          return stored.offset() > request.offset()
              ? "; group " + group + " has read the request"
              : "; group %s has only committed offset %d and has not finished processing the request"
                  .formatted(group, stored.offset());
        }
      }
      return "; group "
          + group
          + " has no committed offset for this partition; check that a replier is running";
    } catch (FunesException e) {
      return ""; // It is a word more, and no reason to fail otherwise.
    }
  }
}
