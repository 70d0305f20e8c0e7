package dev.funes.fuzz;

import dev.funes.gateway.FilterPolicy;
import dev.funes.gateway.FilterWork;
import dev.funes.gateway.GatewayException;
import java.nio.file.Path;
import java.util.List;

/** An SNS filter policy, a NUL and the body of a message. */
final class PolicyTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds(Path node) {
    String body = "\0{\"a.b\":[1e3,\"xy\"],\"a\":{\"c\":\"192.0.2.1\"}}";
    return FuzzTarget.utf8(
        "{\"a\":{\"b\":[{\"numeric\":[\">\",1,\"<=\",2e3]}],\"c\":[{\"cidr\":\"192.0.2.0/24\"}]}}"
            + body,
        "{\"$or\":[{\"d\":[{\"exists\":true},null]},{\"a.b\":[{\"anything-but\":{\"wildcard\":\"x*y*\"}}]}]}"
            + body);
  }

  @Override
  public void parse(byte[] input) {
    try {
      var _ =
          FilterPolicy.parse(FuzzTarget.head(input), true)
              .matches(FilterPolicy.readBody(FuzzTarget.tail(input)), new FilterWork());
    } catch (GatewayException rejected) {
      // The response to an invalid or costly policy.
    }
  }
}
