package dev.funes.http.admin;

import dev.funes.broker.BackupOverview;
import dev.funes.broker.Broker;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.BackupStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The route that shows the last backup. */
record BackupRoutes(Broker broker) {
  record Overview(
      boolean configured,
      BackupOverview.@Nullable Stored last,
      @Nullable String storeProblem,
      @Nullable Attempt attempt) {}

  record Attempt(String id, String state, long doneBytes, long totalBytes) {
    static Attempt of(BackupStatus run) {
      return new Attempt(
          run.getId(), ApiValues.name(run.getState()), run.getDoneBytes(), run.getTotalBytes());
    }
  }

  List<HttpRoute> routes() {
    return List.of(HttpRoute.get("/api/v1/backups/last", this::last));
  }

  private WebResponse last(WebRequest request) {
    request.allowQuery();
    BackupOverview found = request.call(() -> broker.backups().overview(request.context()));
    BackupStatus run = found.attempt();
    return WebResponse.json(
        new Overview(
            found.configured(),
            found.last(),
            found.storeProblem(),
            run == null ? null : Attempt.of(run)));
  }
}
