package dev.funes.cli.queue;

import dev.funes.cli.common.JsonOut;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The exchange that a command changes. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
final class ExchangeArgument {
  @Parameters(index = "0", paramLabel = "EXCHANGE", description = "The exchange.")
  String name;

  @Option(names = "--vhost", paramLabel = "NAME", description = "The virtual host. Default: /.")
  String virtualHost = "/";

  JsonOut.Fields result(boolean changed) {
    return json -> {
      json.writeStringField("vhost", virtualHost);
      json.writeStringField("name", name);
      json.writeBooleanField("changed", changed);
    };
  }
}
