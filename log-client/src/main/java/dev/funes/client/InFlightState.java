package dev.funes.client;

/** Where a producer has batches in flight, relative to the leader of an open batch's partition. */
enum InFlightState {
  /** Nothing is in flight, or other batches are being sent to the same node right now. */
  NONE,
  OTHER_NODE,
  SAME_NODE
}
