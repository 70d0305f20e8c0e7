package dev.funes.cli.node;

import dev.funes.broker.ListenerAddress;
import dev.funes.cluster.HostPort;
import dev.funes.server.dev.DevListener;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The container in which {@code funes dev} runs.
 *
 * @param volume the image's directory for data
 * @param links its IPv4 networks; none if it has no network or shares that of the machine
 * @param gateways the addresses from which connections to published ports arrive
 */
record DevContainer(Path volume, String hostName, List<Link> links, List<String> gateways) {
  /** The image sets it. */
  private static final String VARIABLE = "FUNES_CONTAINER_VOLUME";

  /** The container's address in one network. */
  record Link(String address, int prefixBits) {}

  /** Returns null outside the image. */
  static @Nullable DevContainer detect(Map<String, String> environment) throws IOException {
    String volume = environment.getOrDefault(VARIABLE, "");
    if (volume.isEmpty()) {
      return null;
    }
    Path routes = Path.of("/proc/net/route");
    return new DevContainer(
        Path.of(volume),
        environment.getOrDefault("HOSTNAME", "localhost"),
        hasOwnNetwork() ? readLinks() : List.of(),
        Files.isReadable(routes) ? gateways(Files.readAllLines(routes)) : List.of());
  }

  /** A machine's network has an interface with a device, or the bridge of its containers. */
  private static boolean hasOwnNetwork() {
    try (Stream<Path> interfaces = Files.list(Path.of("/sys/class/net"))) {
      return interfaces.noneMatch(
          each -> Files.exists(each.resolve("device")) || Files.exists(each.resolve("bridge")));
    } catch (IOException _) {
      return false;
    }
  }

  private static List<Link> readLinks() throws IOException {
    return NetworkInterface.networkInterfaces()
        .flatMap(each -> each.getInterfaceAddresses().stream())
        .filter(each ->
            each.getAddress() instanceof Inet4Address && !each.getAddress().isLoopbackAddress())
        .map(each -> new Link(each.getAddress().getHostAddress(), each.getNetworkPrefixLength()))
        .toList();
  }

  /**
   * Parses Linux's routing table, whose third column has the gateway with its lowest byte first.
   */
  static List<String> gateways(List<String> routes) {
    return routes.stream()
        .map(line -> line.split("\\s+", -1))
        .filter(columns -> columns.length > 2 && columns[2].matches("(?!0+$)\\p{XDigit}{8}"))
        .map(columns -> HexFormat.of().parseHex(columns[2]))
        .map(bytes ->
            IntStream.of(3, 2, 1, 0)
                .mapToObj(i -> String.valueOf(Byte.toUnsignedInt(bytes[i])))
                .collect(Collectors.joining(".")))
        .toList();
  }

  List<String> names() {
    return Stream.concat(
            Stream.of(hostName, "host.docker.internal", "host.containers.internal"),
            links.stream().map(Link::address))
        .filter(HostPort::isHost)
        .toList();
  }

  /**
   * The Kafka listener for the other containers of a network, which cannot use a loopback address.
   */
  DevListener kafkaListener(Link link, List<Integer> ports) {
    return new DevListener(
        "kafka.network-" + links.indexOf(link),
        id -> ports.get(id - 1),
        0,
        Map.of(
            ListenerAddress.FOR_CLIENTS,
            List.of(link.address() + "/" + link.prefixBits()),
            // Without root, published ports are forwarded from the container's own address.
            ListenerAddress.NOT_FOR_CLIENTS,
            Stream.concat(gateways.stream(), Stream.of(link.address())).toList()),
        link.address());
  }
}
