package dev.funes.http.records;

import dev.funes.broker.ListenerContext;
import dev.funes.http.web.Route;
import java.util.List;

/** The routes that produce and read records. */
public final class RecordRoutes {
  private RecordRoutes() {}

  public static List<Route> of(ListenerContext node) {
    return List.of();
  }
}
