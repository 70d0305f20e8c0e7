package dev.funes.raft.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cluster.NodeId;
import dev.funes.raft.EntryData;
import dev.funes.raft.GroupStateMachine;
import dev.funes.raft.TermIndexed;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A test state machine that appends each command to a list and returns its position. A checkpoint
 * is a file with the list, which is restored at startup.
 */
public final class ListState implements GroupStateMachine {

  /** A command that cannot be applied, as if the disk were full. */
  static final String POISON = "poison";

  /** Longer commands are truncated, to save memory. */
  static final int LETTERS_MAX = 1_000;

  private final Path file;
  private final List<String> applied = new CopyOnWriteArrayList<>();
  private final List<Boolean> leadership = new CopyOnWriteArrayList<>();
  private volatile Runnable onDataRead = () -> {};
  private volatile TermIndexed checkpoint = TermIndexed.NONE;
  private volatile long purgeBehind = Long.MAX_VALUE;
  private volatile long firstIndexApplied = -1;
  private volatile boolean closed;
  private TermIndexed last = TermIndexed.NONE;
  private final Thread maker = Thread.currentThread();
  private volatile long openingMillis;
  private volatile CountDownLatch applies = new CountDownLatch(0);
  private volatile boolean fetchBegun;
  private volatile @Nullable CompletableFuture<@Nullable TermIndexed> fetching;
  private final AtomicInteger asked = new AtomicInteger();
  private final AtomicLong leaderCommitted = new AtomicLong(-1);

  public ListState(Path file) throws IOException {
    this.file = file;
    read();
  }

  private void read() throws IOException {
    try {
      List<String> lines = Files.readAllLines(file);
      String[] place = lines.getFirst().split(" ", 2);
      checkpoint = new TermIndexed(Long.parseLong(place[0]), Long.parseLong(place[1]));
      applied.addAll(lines.subList(1, lines.size()));
      last = checkpoint;
    } catch (NoSuchFileException e) {
      // Nothing was ever applied.
    }
  }

  /** How many entries before the checkpoint the Raft log keeps. */
  public void purgeBehind(long entries) {
    purgeBehind = entries;
  }

  /** Sets the result of fetching a checkpoint. Fetches fail until it is set. */
  public void fetchBy(CompletableFuture<@Nullable TermIndexed> fetch) {
    fetching = fetch;
  }

  public boolean isFetchBegun() {
    return fetchBegun;
  }

  /** Returns the checkpoint file, which is also where a fetched checkpoint must be put. */
  public Path file() {
    return file;
  }

  /** Puts the checkpoint of another state here, as a finished copy does. */
  public void copyFrom(ListState source) throws IOException {
    Files.copy(source.file, file, StandardCopyOption.REPLACE_EXISTING);
    Files.writeString(copiedMark(), "");
  }

  @Override
  public boolean isCheckpointCopied() {
    return Files.exists(copiedMark());
  }

  private Path copiedMark() {
    return file.resolveSibling(file.getFileName() + ".copied");
  }

  public void onDataRead(Runnable action) {
    onDataRead = action;
  }

  /** Returns the highest index that was passed to {@link EntryData#leaderCommitted}. */
  public long leaderCommitted() {
    return leaderCommitted.get();
  }

  /** Accepts data beside the Raft log and stores none of it. */
  @Override
  public EntryData data() {
    return new EntryData() {
      @Override
      public void write(long term, long index, ByteBuffer command, List<ByteBuffer> data) {}

      @Override
      public void force() {}

      @Override
      public void leaderCommitted(long index) {
        leaderCommitted.accumulateAndGet(index, Math::max);
      }

      @Override
      public Found read(long index, ByteBuffer command) {
        onDataRead.run();
        return new Found(ByteBuffer.allocate(1), true);
      }
    };
  }

  /** Returns the number of checkpoint fetches. */
  public int asked() {
    return asked.get();
  }

  @Override
  public CompletableFuture<@Nullable TermIndexed> fetchCheckpoint(NodeId leader, long firstIndex) {
    asked.incrementAndGet();
    CompletableFuture<@Nullable TermIndexed> fetch = fetching;
    if (fetch == null) {
      return CompletableFuture.failedFuture(new IOException("expected by the test"));
    }
    fetchBegun = true;
    return fetch;
  }

  @Override
  public void reopen() throws IOException {
    applied.clear();
    read();
  }

  /** Delays Ratis when it opens the Raft log. */
  void openSlowly(long millis) {
    openingMillis = millis;
  }

  /** Nothing more is applied until the latch is open. */
  public void holdApplies(CountDownLatch until) {
    applies = until;
  }

  public List<String> applied() {
    return List.copyOf(applied);
  }

  List<Boolean> leadership() {
    return List.copyOf(leadership);
  }

  /** Returns the first index that was applied since startup, or -1. */
  long firstIndexApplied() {
    return firstIndexApplied;
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public ByteBuffer apply(long term, long index, ByteBuffer command) throws IOException {
    String text = UTF_8.decode(command).toString();
    if (text.equals(POISON)) {
      throw new NoSuchFileException("/data/groups/1/segment.log");
    }
    try {
      applies.await();
    } catch (InterruptedException e) {
      throw new InterruptedIOException("held up by the test");
    }
    step(term, index);
    applied.add(text.length() > LETTERS_MAX ? text.substring(0, LETTERS_MAX) : text);
    return UTF_8.encode(Integer.toString(applied.size() - 1));
  }

  @Override
  public void advance(long term, long index) {
    step(term, index);
  }

  private void step(long term, long index) {
    if (index != last.index() + 1) {
      throw new IllegalStateException("expected index after " + last + ", was " + index);
    }
    if (firstIndexApplied < 0) {
      firstIndexApplied = index;
    }
    last = new TermIndexed(term, index);
  }

  @Override
  public TermIndexed latestCheckpoint() {
    long millis = openingMillis;
    if (millis > 0 && !maker.equals(Thread.currentThread())) {
      openingMillis = 0;
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }
    return checkpoint;
  }

  @Override
  public void takeCheckpoint() throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(last.term() + " " + last.index());
    lines.addAll(applied);
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    Files.write(temporary, lines);
    Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING);
    Files.deleteIfExists(copiedMark());
    checkpoint = last;
  }

  @Override
  public TermIndexed purgeBound() {
    TermIndexed newest = checkpoint;
    long bound = newest.index() - purgeBehind;
    return bound < 0 ? TermIndexed.NONE : new TermIndexed(newest.term(), bound);
  }

  @Override
  public void leadershipChanged(boolean leader) {
    leadership.add(leader);
  }

  @Override
  public void close() {
    closed = true;
  }
}
