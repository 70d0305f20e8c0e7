package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.ListQuotasRequest;
import dev.funes.proto.v1.PrincipalQuota;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The route that lists the quotas of principals. */
record QuotaRoutes(Broker broker) {
  record Page(int total, List<Quota> quotas) {}

  record Quota(
      String principal,
      @Nullable Long produceBytesPerSecond,
      @Nullable Long fetchBytesPerSecond,
      @Nullable Long connections) {
    static Quota of(PrincipalQuota quota) {
      return new Quota(
          quota.getPrincipal(),
          ifSet(quota.getProduceBytesPerSecond()),
          ifSet(quota.getFetchBytesPerSecond()),
          ifSet(quota.getConnections()));
    }

    private static @Nullable Long ifSet(long limit) {
      return limit == 0 ? null : limit;
    }
  }

  List<HttpRoute> routes() {
    return List.of(HttpRoute.get("/api/v1/quotas", this::list));
  }

  private WebResponse list(WebRequest request) {
    request.allowQuery("search", "offset", "limit");
    ListQuery query = ListQuery.of(request);
    var list = ListQuotasRequest.getDefaultInstance();
    var all = request.call(() -> broker.security().listQuotas(request.context(), list));
    List<PrincipalQuota> found = query.matching(all.getQuotasList(), PrincipalQuota::getPrincipal);
    return WebResponse.json(
        new Page(found.size(), query.page(found).stream().map(Quota::of).toList()));
  }
}
