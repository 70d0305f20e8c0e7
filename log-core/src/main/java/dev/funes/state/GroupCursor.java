package dev.funes.state;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A pass over the consumer groups of a state, one page at a time. Not thread-safe. */
public final class GroupCursor {
  private @Nullable String last;
  private boolean running;

  /** Starts a pass at the first group. */
  public void start() {
    last = null;
    running = true;
  }

  public boolean isRunning() {
    return running;
  }

  /** Returns the next groups, or none if no pass is running. */
  public List<String> next(KeyedState state, int countMax) {
    List<String> page = running ? state.groupsAfter(last, countMax) : List.of();
    running = page.size() == countMax;
    last = running ? page.getLast() : null;
    return page;
  }
}
