package dev.funes.http.admin;

import dev.funes.broker.ListenerContext;
import dev.funes.http.web.Route;
import java.util.List;

/** The routes for topics, groups, offsets and the cluster. */
public final class AdminRoutes {
  private AdminRoutes() {}

  public static List<Route> of(ListenerContext node) {
    return List.of();
  }
}
