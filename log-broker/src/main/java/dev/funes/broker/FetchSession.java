package dev.funes.broker;

/** A fetch that pushes results to a {@link FetchSink} as fast as the client reads them. */
public interface FetchSession {
  /** The sink should report that it is ready while it holds fewer unsent bytes than this. */
  int unsentBytesMax();

  void start();

  /** Tells the session that the sink is ready again. */
  void onReady();

  /** Ends the session because the client has left. */
  void cancel();
}
