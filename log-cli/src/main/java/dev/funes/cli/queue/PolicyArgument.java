package dev.funes.cli.queue;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that identify a policy. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
final class PolicyArgument {
  @Parameters(index = "0", paramLabel = "POLICY", description = "The name of the policy.")
  String name;

  @Option(names = "--vhost", paramLabel = "NAME", description = "The virtual host. Default: /.")
  String virtualHost = "/";

  @Option(names = "--operator", description = "An operator policy, which limits other policies.")
  boolean operator;

  String shown() {
    return (operator ? "operator policy " : "policy ") + name;
  }

  void write(JsonGenerator json) throws IOException {
    json.writeStringField("vhost", virtualHost);
    json.writeStringField("name", name);
    json.writeBooleanField("operator", operator);
  }
}
