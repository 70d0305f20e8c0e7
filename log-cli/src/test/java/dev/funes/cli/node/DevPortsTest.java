package dev.funes.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class DevPortsTest {
  @Test
  void keepsThePreferredPortIfItIsFree() throws IOException {
    int port = FreePorts.pick(1).getFirst();

    assertThat(DevPorts.preferring(port, 1, null, List.of())).containsExactly(port);
  }

  @Test
  void avoidsAPortThatIsInUse() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(DevPorts.preferring(taken.getLocalPort() - 1, 3, null, List.of()))
          .hasSize(3)
          .doesNotHaveDuplicates()
          .doesNotContain(taken.getLocalPort());
    }
  }

  @Test
  void avoidsTheClustersOwnPorts() throws IOException {
    int port = FreePorts.pick(1).getFirst();

    assertThat(DevPorts.preferring(port, 1, null, List.of(port))).hasSize(1).doesNotContain(port);
  }
}
