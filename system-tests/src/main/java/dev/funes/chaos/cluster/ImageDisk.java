package dev.funes.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An ext4 image that can fill up, lose power or turn read-only without affecting the host. Not
 * thread-safe.
 */
public final class ImageDisk implements NodeDisk {
  private static final long BLOCK_BYTES = 4_096;

  private final Path image;
  private final Path mount;
  private final int sizeMib;
  private final RunLeftovers leftovers;
  private final @Nullable FaultyDevice device;

  /** An image that is mounted as it is. */
  public ImageDisk(Path image, Path mount, int sizeMib, RunLeftovers leftovers) {
    this(image, mount, sizeMib, leftovers, null);
  }

  /**
   * @param device the layer between image and file system, or null
   */
  ImageDisk(
      Path image, Path mount, int sizeMib, RunLeftovers leftovers, @Nullable FaultyDevice device) {
    this.device = device;
    this.image = image;
    this.mount = mount;
    this.sizeMib = sizeMib;
    this.leftovers = leftovers;
  }

  @Override
  public Path data() {
    return mount.resolve("data");
  }

  /** The device that can have errors, if this disk has one. */
  public Optional<FaultyDevice> device() {
    return Optional.ofNullable(device);
  }

  /** Where the file system is mounted. */
  public Path mount() {
    return mount;
  }

  @Override
  public void open() throws IOException {
    format();
    Files.createDirectories(mount);
    if (device != null) {
      device.start(); // registered before the mount, so that it is cleaned up after it
    }
    leftovers.mount(mount);
    mountImage();
  }

  @Override
  public void wipe() throws IOException {
    unmount();
    format();
    mountImage();
  }

  /**
   * Shuts the file system down without flushing, which loses all unsynced data. The node's writes
   * then fail. Kill it, then call {@link #powerOn}.
   */
  public void powerOff() throws IOException {
    NativeCalls.shutDownFileSystem(mount);
  }

  /** Remounts the image as after a crash. The node must have exited. */
  public void powerOn() throws IOException {
    unmount();
    mountImage();
  }

  /** Aborts the file system as after an I/O error, so that only reads succeed. */
  public void turnReadOnly() throws IOException {
    Shell.must("mount", "-o", "remount,abort", mount.toString());
  }

  /**
   * Repairs the file system after {@link #turnReadOnly} or a device error. The node must have
   * exited.
   */
  public void repair() throws IOException {
    unmount();
    if (device != null) {
      device.stop(); // its cache would be stale after the repair
    }
    // 1: errors were corrected.
    Shell.Output checked = Shell.run("e2fsck", "-p", image.toString());
    if (checked.code() > 1) {
      throw new IOException("e2fsck " + image + ": " + checked.text().strip());
    }
    mountImage();
  }

  /** Free space for files, in bytes. */
  public long freeBytes() throws IOException {
    return Files.getFileStore(mount).getUsableSpace();
  }

  /** Allocates space until at most {@code leftBytes} are free or allocation fails. */
  public void fill(long leftBytes) throws IOException {
    Files.createDirectories(filler());
    long step = freeBytes() - leftBytes;
    for (int i = 0; freeBytes() > leftBytes && step >= BLOCK_BYTES; i++) {
      long take = Math.min(step, freeBytes() - leftBytes);
      Path file = filler().resolve(Integer.toString(i));
      if (!Shell.run("fallocate", "-l", Long.toString(take), file.toString()).ok()) {
        // File system metadata takes part of the free space.
        step = step * 7 / 8;
      }
    }
  }

  /** Frees the space that {@link #fill} allocated. */
  public void unfill() throws IOException {
    Shell.must("rm", "-rf", filler().toString());
  }

  private Path filler() {
    return mount.resolve("filler");
  }

  private void unmount() throws IOException {
    // A killed node's files are closed shortly after its exit.
    for (int attempt = 0; ; attempt++) {
      Shell.Output output = Shell.run("umount", mount.toString());
      if (output.ok()) {
        return;
      }
      if (attempt == 50) {
        throw new IOException("umount " + mount + ": " + output.text().strip());
      }
      Shell.pause(100);
    }
  }

  private void mountImage() throws IOException {
    Path source = device == null ? image : device.start();
    Shell.must("mount", "-o", "loop", source.toString(), mount.toString());
  }

  private void format() throws IOException {
    if (device != null) {
      device.stop();
    }
    Shell.must("rm", "-f", image.toString());
    Shell.must("truncate", "-s", sizeMib + "M", image.toString());
    // Reserve no blocks for root, because the nodes run as root.
    Shell.must(
        List.of("mkfs.ext4", "-qF", "-m0", "-E", "lazy_itable_init=1", image.toString()), "");
  }
}
