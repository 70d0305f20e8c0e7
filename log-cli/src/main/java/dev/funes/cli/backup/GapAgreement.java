package dev.funes.cli.backup;

import dev.funes.cli.backup.EarlierGaps.Note;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.replication.backup.OffsetGap;
import dev.funes.store.StoreException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Gives all nodes of a restore the same gap, although it depends on the time. The first node
 * reserves a gap in the store, and the others take it from there. If that fails, their fingerprints
 * differ, and they do not form a cluster.
 *
 * @param name the same on all nodes of the restore
 * @param nodes those that this command restores
 * @param clusterSize the number of all nodes
 */
record GapAgreement(
    EarlierGaps gaps,
    GapOption option,
    String name,
    Collection<Integer> nodes,
    int clusterSize,
    InstantSource clock) {

  /**
   * A store cannot create an object only if it is absent, so two nodes may reserve a gap at once.
   */
  private static final Duration SETTLING = Duration.ofSeconds(2);

  /** An older reservation was abandoned, and its gap may be too small by now. */
  private static final Duration RESERVATION = Duration.ofDays(7);

  /** Returns the gap that {@link #reserve} would try. It writes nothing. */
  OffsetGap propose() throws StoreException {
    if (option.isNone()) {
      return OffsetGap.NONE;
    }
    List<Note> notes = gaps.read();
    return reserved(notes)
        .orElseGet(() -> option.choose(clock.millis() - gaps.timeMillis(), gaps.minimum(notes)));
  }

  /** Returns the gap of the restore. */
  OffsetGap reserve() throws IOException {
    OffsetGap gap = propose();
    if (option.given() != null) {
      return gap;
    }
    boolean isAlone = nodes.size() == clusterSize;
    try {
      gaps.note(gap, name, EarlierGaps.BEGUN);
    } catch (StoreException e) {
      // Without a note, only its greater age gives the next restore a greater gap.
      if (isAlone && gap.offsets() < OffsetGap.OFFSETS_MAX) {
        return gap;
      }
      throw new CommandFailure(
          ExitCode.FAILED,
          "cannot reserve an offset gap in the store (%s); allow writes under restores/, or give every node --offset-gap %d, and more if the backup was restored before"
              .formatted(e.getMessage(), gap.offsets()));
    }
    if (isAlone) {
      return gap;
    }
    try {
      Thread.sleep(SETTLING);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while reserving an offset gap");
    }
    return reserved(gaps.read()).orElse(gap);
  }

  /** Notes that a node is complete. Only a restore without a reservation may fail to do so. */
  void complete(OffsetGap gap, int node, PrintWriter err) throws StoreException {
    if (gap.offsets() == 0) {
      return;
    }
    try {
      gaps.note(gap, name, node);
    } catch (StoreException e) {
      if (gaps.read().stream().anyMatch(each -> isOf(each, gap.offsets()))) {
        throw e;
      }
      err.println("warning: cannot note the offset gap for later restores: " + e.getMessage());
    }
  }

  /** Returns the largest gap of an unfinished restore that these nodes can join. */
  private Optional<OffsetGap> reserved(List<Note> notes) {
    return notes.stream()
        .filter(each -> isOf(each, option.given() == null ? each.gap() : option.given()))
        .filter(each -> clock.millis() - each.timeMillis() < RESERVATION.toMillis())
        .map(Note::gap)
        .filter(gap -> isOpen(gap, notes))
        .max(Long::compare)
        .map(OffsetGap::new);
  }

  /**
   * A node that is restored again begins a new restore, if the former had enough nodes to serve
   * clients. A restore that another one has overtaken is closed too.
   */
  private boolean isOpen(long gap, List<Note> notes) {
    List<Long> complete =
        notes.stream()
            .filter(each -> isOf(each, gap) && each.node() != EarlierGaps.BEGUN)
            .map(Note::node)
            .toList();
    boolean isRepeated = nodes.stream().anyMatch(node -> complete.contains((long) node));
    return !(isRepeated && complete.size() > clusterSize / 2)
        && notes.stream()
            .filter(each -> gaps.isOwn(each) && gaps.counts(each) && !isOf(each, gap))
            .allMatch(each -> each.gap() + OffsetGap.OFFSETS_USUAL <= gap);
  }

  private boolean isOf(Note note, long gap) {
    return gaps.isOwn(note) && note.name().equals(name) && note.gap() == gap;
  }
}
