package dev.funes.testkit;

import java.io.IOException;

/** Starts a server, prints how long that took, and waits for the end of standard input. */
final class StartTime {
  private StartTime() {}

  public static void main(String[] args) throws IOException {
    long before = System.nanoTime();
    FunesServer.create().start();
    System.out.println("ready in " + (System.nanoTime() - before) / 1_000_000 + " ms");
    System.in.readAllBytes();
  }
}
