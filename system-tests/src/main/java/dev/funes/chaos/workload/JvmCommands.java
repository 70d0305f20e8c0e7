package dev.funes.chaos.workload;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends diagnostic commands to another JVM. The first goes through {@code jcmd}, which starts the
 * attach listener. Later ones use its socket directly, because starting a JVM per sample is too
 * expensive.
 */
final class JvmCommands {
  private static final int JCMD_SECONDS_MAX = 20;
  private static final long RESPONSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /** The statistics of malloc have a section for each arena, and there are eight for each core. */
  private static final int RESPONSE_BYTES_MAX = 2 << 20;

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private JvmCommands() {}

  /** Returns the output; empty if the process does not respond, for example while paused. */
  static String run(long pid, String command) {
    try {
      Path socket = Path.of(System.getProperty("java.io.tmpdir"), ".java_pid" + pid);
      return Files.exists(socket) ? ask(socket, command) : jcmd(pid, command);
    } catch (IOException e) {
      return "";
    }
  }

  private static String ask(Path socket, String command) throws IOException {
    // Version of the protocol, command, three arguments; each ends with a zero.
    byte[] request = ("1\0jcmd\0" + command + "\0\0\0").getBytes(StandardCharsets.UTF_8);
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      channel.connect(UnixDomainSocketAddress.of(socket));
      ByteBuffer out = ByteBuffer.wrap(request);
      while (out.hasRemaining()) {
        channel.write(out);
      }
      channel.configureBlocking(false);
      ByteBuffer in = ByteBuffer.allocate(RESPONSE_BYTES_MAX);
      long end = System.nanoTime() + RESPONSE_NANOS_MAX;
      int read = 0;
      while (read >= 0 && in.hasRemaining() && System.nanoTime() < end) {
        read = channel.read(in);
        if (read == 0) {
          LockSupport.parkNanos(POLL_NANOS);
        }
      }
      return new String(in.array(), 0, in.position(), StandardCharsets.UTF_8);
    }
  }

  private static String jcmd(long pid, String command) throws IOException {
    if (!Files.exists(Path.of("/proc", Long.toString(pid)))) {
      return "";
    }
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process process =
        new ProcessBuilder(
                "timeout",
                "-k",
                "1",
                Integer.toString(JCMD_SECONDS_MAX),
                jcmd,
                "-J-XX:TieredStopAtLevel=1",
                Long.toString(pid),
                command)
            .redirectErrorStream(true)
            .start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
