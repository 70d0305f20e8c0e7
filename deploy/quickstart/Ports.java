import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Random;

/** Prints as many free loopback ports as its argument says, all below the ephemeral range. */
final class Ports {
  private static final int FIRST = 20_000;
  private static final int LAST = 32_000;

  public static void main(String[] args) throws IOException {
    int missing = Integer.parseInt(args[0]);
    for (int port = new Random().nextInt(FIRST, LAST - 1_000); missing > 0; port++) {
      if (port > LAST) {
        throw new IOException("too few free ports between " + FIRST + " and " + LAST);
      }
      if (isFree(port)) {
        System.out.println(port);
        missing--;
      }
    }
  }

  private static boolean isFree(int port) {
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
