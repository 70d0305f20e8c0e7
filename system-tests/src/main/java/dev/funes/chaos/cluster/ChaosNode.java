package dev.funes.chaos.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One node: its process, and a supervisor that starts it again when it ends, as systemd would.
 * Thread-safe.
 */
public final class ChaosNode implements AutoCloseable {
  private static final long RESTART_MILLIS = 500;
  private static final int STOP_SECONDS = 60;

  private final int id;
  private final NodeNetwork.NodeAddress address;
  private final NodeDisk disk;
  private final Path log;
  private final Starter starter;
  private final ClusterJournal journal;
  private final List<NodeExit> exits = new CopyOnWriteArrayList<>();
  private final Thread supervisor;

  // Guarded by this.
  private Path funes;
  private boolean wanted;
  private boolean closed;
  private boolean exitExpected;
  private @Nullable Process process;
  private @Nullable Process ended; // exited while an exit was expected
  private long startedAtNanos;

  /** Starts one process of the node. */
  @FunctionalInterface
  interface Starter {
    Process start(Path funes) throws IOException;
  }

  ChaosNode(
      int id,
      NodeNetwork.NodeAddress address,
      NodeDisk disk,
      Path log,
      Path funes,
      Starter starter,
      ClusterJournal journal) {
    this.id = id;
    this.address = address;
    this.disk = disk;
    this.log = log;
    this.funes = funes;
    this.starter = starter;
    this.journal = journal;
    this.supervisor =
        Thread.ofPlatform().daemon().name("supervisor-" + id).unstarted(this::supervise);
    supervisor.start();
  }

  public int id() {
    return id;
  }

  public NodeNetwork.NodeAddress address() {
    return address;
  }

  /** {@code host:port} for clients. */
  public String server() {
    return address.host() + ":" + address.port();
  }

  public NodeDisk disk() {
    return disk;
  }

  /** Returns the file with the process's standard output and error. */
  public Path log() {
    return log;
  }

  /** Returns all exits of this node, oldest first. */
  public List<NodeExit> exits() {
    return List.copyOf(exits);
  }

  /** Returns the launcher of the distribution with which the node starts. */
  public synchronized Path funes() {
    return funes;
  }

  /** Lets the node use another distribution from its next start on. */
  public synchronized void install(Path launcher) {
    funes = launcher;
  }

  /** Lets the supervisor keep the node running. */
  public synchronized void start() {
    wanted = true;
    notifyAll();
  }

  /** Returns the running process, or null. */
  public synchronized @Nullable Process process() {
    return process != null && process.isAlive() ? process : null;
  }

  public boolean runs() {
    return process() != null;
  }

  /** When the process that runs was started, by {@link System#nanoTime}. */
  public synchronized long startedAtNanos() {
    return startedAtNanos;
  }

  /** Attributes further exits to the active fault. */
  public synchronized void expectExit() {
    exitExpected = true;
  }

  /** Treats further exits as unexpected, except that of a process that is already dead. */
  public synchronized void expectNoExit() {
    exitExpected = false;
    ended = process() == null ? process : null;
  }

  /** Kills the process if there is one, and keeps the node down until {@link #start}. */
  public void killAndHold() throws IOException {
    Process victim;
    synchronized (this) {
      wanted = false;
      victim = process();
    }
    if (victim != null) {
      Shell.run("kill", "-KILL", Long.toString(victim.pid()));
      awaitExit(victim);
    }
  }

  /** Stops the process gracefully, and keeps the node down until {@link #start}. */
  public void stopAndHold() throws IOException {
    Process leaving;
    synchronized (this) {
      wanted = false;
      leaving = process();
    }
    if (leaving != null) {
      Shell.run("kill", "-TERM", Long.toString(leaving.pid()));
      awaitExit(leaving);
    }
  }

  /** Sends a signal to the process, such as STOP or CONT. Returns its id. */
  public long signal(String name) throws IOException {
    Process target = running();
    Shell.must("kill", "-" + name, Long.toString(target.pid()));
    return target.pid();
  }

  private Process running() throws IOException {
    Process now = process();
    if (now == null) {
      throw new IOException("node " + id + " is not running");
    }
    return now;
  }

  private void awaitExit(Process victim) throws IOException {
    try {
      if (!victim.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("node " + id + " did not exit within " + STOP_SECONDS + " s");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  /** Returns the log's current length, for {@link #logSince}. */
  public long logPosition() throws IOException {
    return Files.exists(log) ? Files.size(log) : 0;
  }

  /** Returns the text logged since an earlier {@link #logPosition}. */
  public String logSince(long position) throws IOException {
    try (InputStream in = Files.newInputStream(log)) {
      in.skipNBytes(position);
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Stops supervising the node, so that it is never restarted. */
  synchronized void abandon() {
    closed = true;
    wanted = false;
    notifyAll();
  }

  @Override
  public void close() throws IOException {
    abandon();
    killAndHold();
    try {
      supervisor.join(TimeUnit.SECONDS.toMillis(STOP_SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void supervise() {
    try {
      while (awaitWanted()) {
        Process started;
        synchronized (this) {
          if (closed) {
            return;
          }
          started = starter.start(funes);
          process = started;
          startedAtNanos = System.nanoTime();
        }
        int code = started.waitFor();
        boolean expected;
        synchronized (this) {
          expected = exitExpected || !wanted || closed || started.equals(ended);
        }
        exits.add(new NodeExit(id, System.nanoTime(), code, expected));
        journal.say("node " + id + " (pid " + started.pid() + ") exited with code " + code);
        Thread.sleep(RESTART_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      journal.say("node " + id + " cannot be started: " + e.getMessage());
    }
  }

  /** Waits until the node should run. Returns false once it is closed. */
  private synchronized boolean awaitWanted() throws InterruptedException {
    while (!wanted && !closed) {
      wait();
    }
    return !closed;
  }
}
