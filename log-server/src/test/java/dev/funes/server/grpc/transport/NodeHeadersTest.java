package dev.funes.server.grpc.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.security.Principal;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class NodeHeadersTest {
  @Test
  void aForwardedPrincipalKeepsItsIssuerAndGroups() {
    for (Principal principal :
        List.of(
            new Principal("ann lee", Principal.Kind.PASSWORD, Principal.NEVER, 3),
            new Principal("staff:ann", Principal.Kind.TOKEN, 7, -3, "staff", Set.of()),
            new Principal(
                "staff:ann",
                Principal.Kind.TOKEN,
                7,
                -3,
                "staff",
                Set.of("staff:a b", "staff:zoë")))) {
      assertThat(NodeHeaders.principal(NodeHeaders.of(principal))).isEqualTo(principal);
    }
  }
}
