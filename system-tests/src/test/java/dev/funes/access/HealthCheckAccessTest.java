package dev.funes.access;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A health check needs to connect to a virtual host, and nothing else. */
@Tag("slow")
class HealthCheckAccessTest {
  @RegisterExtension static final SecureNode NODE = new SecureNode();

  @ParameterizedTest
  @EnumSource(names = {"AMQP", "AMQP10", "MQTT", "STOMP"})
  void aPermissionWithEmptyPatternsAllowsOnlyConnecting(Protocol protocol) throws Exception {
    Login probe = NODE.createUser("probe-" + protocol.name().toLowerCase(Locale.ROOT));
    var key = new Destination(Destination.Type.KEY, "/", "status");
    assertThatThrownBy(() -> protocol.connect(NODE, probe, key)).matches(protocol::isDenial);

    NODE.permit(probe.name(), "/", "");

    ProtocolClient sender = protocol.connect(NODE, probe, key);
    assertThatThrownBy(() -> sender.send("up")).matches(protocol::isDenial);
    ProtocolClient receiver = protocol.connect(NODE, probe, key);
    assertThatThrownBy(receiver::subscribe).matches(protocol::isDenial);
  }
}
