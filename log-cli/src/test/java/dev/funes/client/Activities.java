package dev.funes.client;

import dev.funes.proto.v1.GetActivityResponse;

/** Creates samples for the tests of other packages. */
public final class Activities {
  private Activities() {}

  public static Activity of(GetActivityResponse response) {
    return new Activity(response);
  }
}
