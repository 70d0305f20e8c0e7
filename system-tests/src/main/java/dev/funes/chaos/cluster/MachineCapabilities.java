package dev.funes.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The kinds of isolation that this machine supports.
 *
 * @param namespaces whether each node can have a network namespace
 * @param images whether each node can have a disk image
 * @param lacks the reasons for missing capabilities
 */
public record MachineCapabilities(boolean namespaces, boolean images, List<String> lacks) {
  public MachineCapabilities {
    lacks = List.copyOf(lacks);
  }

  /** Loopback and plain directories, because they were asked for. */
  public static MachineCapabilities plain() {
    return new MachineCapabilities(false, false, List.of("--plain was given"));
  }

  /** Tests each capability and cleans up afterwards. */
  public static MachineCapabilities probe(Path directory, String runId) throws IOException {
    List<String> lacks = new ArrayList<>();
    if (!Shell.run("id", "-u").text().strip().equals("0")) {
      return new MachineCapabilities(false, false, List.of("not root"));
    }
    boolean namespaces = tryNamespace("fc" + runId + "p", lacks);
    boolean images = tryImage(directory.resolve("probe"), "fc" + runId + "i", lacks);
    return new MachineCapabilities(namespaces, images, lacks);
  }

  private static boolean tryNamespace(String name, List<String> lacks) throws IOException {
    try (RunLeftovers leftovers = RunLeftovers.begin(name)) {
      leftovers.namespace(name);
      Shell.must("ip", "netns", "add", name);
      leftovers.link(name + "b");
      Shell.must("ip", "link", "add", name + "b", "type", "bridge");
      Shell.must("nsenter", "--net=/run/netns/" + name, "--", "nft", "list", "tables");
      return true;
    } catch (IOException e) {
      lacks.add("no network namespaces: " + e.getMessage());
      return false;
    }
  }

  private static boolean tryImage(Path directory, String name, List<String> lacks)
      throws IOException {
    Files.createDirectories(directory);
    try (RunLeftovers leftovers = RunLeftovers.begin(name)) {
      ImageDisk disk =
          new ImageDisk(directory.resolve("image"), directory.resolve("mount"), 8, leftovers);
      disk.open();
      disk.powerOff();
      disk.powerOn();
      return true;
    } catch (IOException e) {
      lacks.add("no disk images: " + e.getMessage());
      return false;
    } finally {
      Shell.run("rm", "-rf", "--one-file-system", directory.toString());
    }
  }
}
