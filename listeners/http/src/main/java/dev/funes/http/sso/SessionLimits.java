package dev.funes.http.sso;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.http.sso.SessionCodec.Header;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Chooses the stored sessions to delete. A login is never rejected because of other sessions. */
final class SessionLimits {
  /** An eighth of the catalog. */
  static final int BYTES_MAX = 4 << 20;

  static final int COUNT_PER_USER_MAX = 10;

  private static final int EXPIRED_PER_CHANGE_MAX = 500;

  private SessionLimits() {}

  static List<CatalogEntry> live(Catalog catalog, long nowMillis) {
    return all(catalog).stream().filter(entry -> nowMillis < header(entry).endMillis()).toList();
  }

  static List<CatalogChange.Step> deleteExpired(Catalog catalog, long nowMillis) {
    return all(catalog).stream()
        .filter(entry -> nowMillis >= header(entry).endMillis())
        .limit(EXPIRED_PER_CHANGE_MAX)
        .map(SessionLimits::delete)
        .toList();
  }

  /** Displaces the sessions that were confirmed longest ago, and first those of the same user. */
  static List<CatalogChange.Step> makeRoom(Catalog catalog, CatalogEntry added, long nowMillis) {
    List<CatalogChange.Step> steps = new ArrayList<>(deleteExpired(catalog, nowMillis));
    List<CatalogEntry> newestFirst = new ArrayList<>(live(catalog, nowMillis));
    newestFirst.sort(
        Comparator.comparingLong((CatalogEntry entry) -> header(entry).confirmedMillis())
            .reversed());
    long owner = header(added).owner();
    int own = 1;
    long bytes = added.sizeBytes();
    for (CatalogEntry entry : newestFirst) {
      own += header(entry).owner() == owner ? 1 : 0;
      boolean isSurplus = header(entry).owner() == owner && own > COUNT_PER_USER_MAX;
      bytes += isSurplus ? 0 : entry.sizeBytes();
      if (isSurplus || bytes > BYTES_MAX) {
        steps.add(delete(entry));
      }
    }
    return steps;
  }

  private static List<CatalogEntry> all(Catalog catalog) {
    return catalog.scan(CatalogKind.CONSOLE_SESSION, "");
  }

  private static Header header(CatalogEntry entry) {
    return SessionCodec.header(entry.value());
  }

  private static CatalogChange.Step delete(CatalogEntry entry) {
    return new CatalogChange.Delete(entry.key(), CatalogChange.ANY);
  }
}
