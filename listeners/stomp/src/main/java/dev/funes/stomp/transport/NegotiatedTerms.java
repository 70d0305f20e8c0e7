package dev.funes.stomp.transport;

import dev.funes.listener.ProtocolConnection;
import dev.funes.stomp.frame.ClientFrame;
import dev.funes.stomp.frame.StompRejections;
import dev.funes.stomp.frame.StompVersion;
import io.netty.handler.codec.stomp.StompCommand;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * What the listener agrees to in response to a CONNECT frame.
 *
 * @param host the header of that name; empty if there is none
 * @param sendMillis the interval of the listener's heartbeats; 0 for none
 * @param expectMillis the interval of the client's heartbeats; 0 for none
 */
record NegotiatedTerms(StompVersion version, String host, long sendMillis, long expectMillis) {
  /** In the order of preference. */
  static final List<StompVersion> VERSIONS = List.of(StompVersion.values()).reversed();

  /** Throws if the frame is no valid CONNECT. */
  static NegotiatedTerms of(ClientFrame connect) {
    if (connect.command() != StompCommand.CONNECT && connect.command() != StompCommand.STOMP) {
      throw StompRejections.invalid("the first frame must be CONNECT, was " + connect.command());
    }
    String accepted = connect.headers().getOrDefault("accept-version", "1.0");
    List<String> offered = Arrays.stream(accepted.split(",")).map(String::strip).toList();
    StompVersion version =
        VERSIONS.stream()
            .filter(each -> offered.contains(each.text()))
            .findFirst()
            .orElseThrow(() ->
                StompRejections.unsupported(
                    "STOMP %s; accept-version must include 1.0, 1.1 or 1.2"
                        .formatted(StompRejections.quoted(accepted))));
    String heartbeat = connect.headers().getOrDefault("heart-beat", "0,0").replace(" ", "");
    if (!heartbeat.matches("\\d{1,10},\\d{1,10}")) {
      throw connect.invalid("heart-beat", "two numbers of milliseconds, such as 10000,10000");
    }
    String[] intervals = heartbeat.split(",", 2);
    String host = connect.headers().getOrDefault("host", "");
    return new NegotiatedTerms(version, host, interval(intervals[1]), interval(intervals[0]));
  }

  Map<String, String> connected(String session) {
    return Map.of(
        "version",
        version.text(),
        "heart-beat",
        sendMillis + "," + expectMillis,
        "session",
        session,
        "server",
        "Funes");
  }

  private static long interval(String requested) {
    long millis = Long.parseLong(requested);
    return millis == 0 ? 0 : Math.max(millis, ProtocolConnection.TICK_MILLIS);
  }
}
