package dev.funes.http.records;

import dev.funes.broker.ListenerContext;
import dev.funes.http.web.Route;
import java.util.List;

/** The routes that produce and read records. */
public final class RecordRoutes {
  private static final String RECORDS = "/api/v1/topics/{topic}/records";

  private RecordRoutes() {}

  public static List<Route> of(ListenerContext node) {
    Cursors cursors = new Cursors(Cursors.STORED_BYTES_MAX);
    Slots followers = new Slots(TailRoute.TAILS_MAX, "tails and waiting reads");
    ReadRoute read = new ReadRoute(node, cursors, followers);
    return List.of(
        Route.post(RECORDS, new ProduceRoute(node)),
        Route.get(RECORDS, read::page),
        Route.get(RECORDS + "/tail", new TailRoute(node, cursors, followers)),
        Route.get(
            "/api/v1/topics/{topic}/partitions/{partition}/records/{offset}/value", read::value));
  }
}
