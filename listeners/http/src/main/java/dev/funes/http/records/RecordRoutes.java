package dev.funes.http.records;

import dev.funes.broker.ListenerContext;
import dev.funes.http.web.Fields;
import dev.funes.http.web.Route;
import java.util.List;

/** The routes that produce and read records, and that take them from queues. */
public final class RecordRoutes {
  private static final String RECORDS = "/api/v1/topics/{topic}/records";
  private static final String QUEUE = "/api/v1/queues/{queue}";

  private RecordRoutes() {}

  public static List<Route> of(ListenerContext node) {
    Cursors cursors = new Cursors(Cursors.STORED_BYTES_MAX);
    Slots followers = new Slots(TailRoute.TAILS_MAX, "tails and waiting reads");
    ReadRoute read = new ReadRoute(node, cursors, followers);
    LeaseRoutes leases = new LeaseRoutes(node.broker(), followers);
    RedeliveryRoutes redelivery = new RedeliveryRoutes(node);
    return List.of(
        Route.post(QUEUE + "/receive", Fields.renamed(leases::receive)),
        Route.post(QUEUE + "/settle", Fields.renamed(leases::settle)),
        Route.get(QUEUE + "/dead-letters", redelivery::deadLetters),
        Route.post(QUEUE + "/redrive", redelivery::redrive),
        Route.post(QUEUE + "/rewind", redelivery::rewind),
        Route.post(RECORDS, new ProduceRoute(node)),
        Route.get(RECORDS, read::page),
        Route.get(RECORDS + "/tail", new TailRoute(node, cursors, followers)),
        Route.get(
            "/api/v1/topics/{topic}/partitions/{partition}/records/{offset}/value", read::value));
  }
}
