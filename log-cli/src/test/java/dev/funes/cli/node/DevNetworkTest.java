package dev.funes.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.server.dev.DevAddresses;
import dev.funes.server.dev.DevListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class DevNetworkTest {
  @Command
  private static final class Dev {
    @Mixin DevNetwork network;
  }

  @Test
  void theDefaultHttpPortsGiveWayToPortsFromOptions() throws IOException {
    // The Raft ports are ten above the client ports.
    assertThat(ports("http", "--port=7080")).doesNotContain(7090, 7091, 7092);
    assertThat(ports("http", "--port=7092")).doesNotContain(7092, 7093, 7094);
    assertThat(ports("http", "--kafka-port=7090")).doesNotContain(7090, 7091, 7092);
    assertThat(ports("kafka", "--http-port=9092")).doesNotContain(9092, 9093, 9094);
  }

  @Test
  void theNodesUseConsecutivePortsFromTheOption() throws IOException {
    assertThat(ports("http", "--http-port=8080")).containsExactly(8080, 8081, 8082);
    assertThat(ports("amqp", "--amqp-port=5700")).containsExactly(5700, 5701, 5702);
    assertThat(ports("aws", "--aws-port=5700")).containsExactly(5700, 5701, 5702);
    assertThat(ports("mqtt", "--mqtt-port=5700")).containsExactly(5700, 5701, 5702);
    assertThat(ports("stomp", "--stomp-port=5700")).containsExactly(5700, 5701, 5702);
  }

  @Test
  void zeroDisablesAListener() throws IOException {
    assertThat(
            parse("--http-port=0", "--amqp-port=0", "--aws-port=0", "--stomp-port=0")
                .addresses(true)
                .listeners())
        .extracting(DevListener::name)
        .containsExactly("kafka", "mqtt");
  }

  @Test
  void settingsReachTheirListeners() throws IOException {
    DevNetwork network =
        parse("--allowed-origin=http://localhost:3000", "--aws-allowed-url=http://localhost:8080/");

    assertThat(network.addresses(true).listeners())
        .filteredOn(listener -> !listener.settings().isEmpty())
        .extracting(listener -> listener.name() + new TreeMap<>(listener.settings()))
        .containsExactly(
            "aws{allowed-urls=[http://localhost:8080/], options=[accept-unenforced-attributes]}",
            "mqtt{allowed-origins=[http://localhost:3000]}",
            "stomp{allowed-origins=[http://localhost:3000]}");
    assertThatThrownBy(() -> parse("--allowed-origin=localhost"))
        .hasMessageStartingWith("--allowed-origin accepts origins such as");
    assertThatThrownBy(() -> parse("--aws-allowed-url=*"))
        .hasMessageStartingWith("--aws-allowed-url accepts URLs such as");
  }

  @Test
  void aContainerServesItsNetworkWithThreeNodes(@TempDir Path volume) throws IOException {
    List<String> gateways =
        DevContainer.gateways(
            List.of(
                "Iface\tDestination\tGateway",
                "eth0\t00000000\t010011AC\t0003",
                "eth0\t000011AC\t00000000\t0001"));
    var container =
        new DevContainer(volume, "box", List.of(new DevContainer.Link("172.17.0.2", 16)), gateways);
    DevNetwork network = parse("--allowed-host=funes.example.com");

    network.adaptTo(container);

    DevAddresses addresses = network.addresses(true);
    assertThat(addresses.bindHost()).isEqualTo("0.0.0.0");
    assertThat(addresses.otherHosts()).contains("box", "172.17.0.2", "funes.example.com");
    assertThat(addresses.listeners().getLast().settings())
        .containsEntry("for-clients", List.of("172.17.0.2/16"))
        .containsEntry("not-for-clients", List.of("172.17.0.1", "172.17.0.2"));
    assertThat(IntStream.rangeClosed(1, 3).map(addresses.listeners().getFirst().portOfNode()))
        .hasSize(3)
        .doesNotHaveDuplicates();
  }

  @Test
  void aContainerOnTheNetworkOfItsMachineStaysOnLoopback(@TempDir Path volume) throws IOException {
    DevNetwork network = parse();

    network.adaptTo(new DevContainer(volume, "box", List.of(), List.of()));

    assertThat(network.addresses(true).bindHost()).isNull();
  }

  @Test
  void overlappingPortsAreRejected() {
    assertThatThrownBy(() -> parse("--kafka-port=8000", "--http-port=8002"))
        .hasMessageStartingWith("--http-port: the ports from 8002 overlap those of --kafka-port");
    assertThatThrownBy(() -> parse("--http-port=7082"))
        .hasMessageContaining("overlap the client or Raft ports");
  }

  private static List<Integer> ports(String name, String... args) throws IOException {
    return parse(args).addresses(true).listeners().stream()
        .filter(listener -> listener.name().equals(name))
        .flatMap(listener -> IntStream.rangeClosed(1, 3).map(listener.portOfNode()).boxed())
        .toList();
  }

  private static DevNetwork parse(String... args) {
    Dev dev = CommandLine.populateCommand(new Dev(), args);
    dev.network.validate();
    return dev.network;
  }
}
