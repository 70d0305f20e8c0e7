package dev.funes.gateway.session;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import dev.funes.broker.SessionKeys;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.pubsub.RowTableClient;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.StoredShareMember;
import dev.funes.proto.v1.TableRow;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The member rows of shared subscriptions, in the shard of their queue. A session ends without
 * changing them, so a row counts only while its session confirms it. Thread-safe.
 */
record ShareMembers(RowTableClient rows, SessionRows sessions) {
  private static final int PAGE_BYTES_MAX = 4 << 10;

  static TableRow row(String queue, StoredShareMember member) {
    return RowTableClient.put(
        prefix(queue).concat(member.getSessionBytes()), member.toByteString());
  }

  /** Leaves the row of a later connection of the same session alone. */
  CompletableFuture<Void> remove(String queue, StoredShareMember member) {
    int shard = rows.api().shardOf(queue);
    return rows.get(shard, List.of(row(queue, member).getKey()))
        .thenApply(found -> found.getRows(0))
        .thenCompose(row ->
            parse(row).getHolder().equals(member.getHolder())
                ? Futures.all(List.of(delete(shard, row)))
                : completedFuture(null));
  }

  /** Returns the rows, of which some may belong to former members. */
  CompletableFuture<List<StoredShareMember>> list(String queue) {
    return list(queue, prefix(queue), new ArrayList<>());
  }

  private CompletableFuture<List<StoredShareMember>> list(
      String queue, ByteString from, List<StoredShareMember> found) {
    return page(queue, from)
        .thenCompose(page -> {
          page.getRowsList().forEach(row -> found.add(parse(row)));
          return page.hasNext() ? list(queue, page.getNext(), found) : completedFuture(found);
        });
  }

  private CompletableFuture<AccessRowsResponse> page(String queue, ByteString from) {
    return rows.scan(
        rows.api().shardOf(queue),
        RowTableClient.range(from, RowTableClient.endOf(prefix(queue)), PAGE_BYTES_MAX));
  }

  /**
   * Deletes the rows of former members, and returns whether a member is left.
   *
   * @param all false to stop at the first page that has a member
   */
  CompletableFuture<Boolean> prune(String queue, boolean all) {
    return prune(queue, prefix(queue), all, false);
  }

  private CompletableFuture<Boolean> prune(
      String queue, ByteString from, boolean all, boolean foundBefore) {
    int shard = rows.api().shardOf(queue);
    return page(queue, from)
        .thenCompose(page -> {
          List<CompletableFuture<Boolean>> kept =
              page.getRowsList().stream().map(row -> keep(shard, row)).toList();
          return Futures.all(kept)
              .thenApply(_ -> foundBefore || kept.stream().anyMatch(CompletableFuture::join))
              .thenCompose(found ->
                  page.hasNext() && (all || !found)
                      ? prune(queue, page.getNext(), all, found)
                      : completedFuture(found));
        });
  }

  private CompletableFuture<Boolean> keep(int shard, TableRow row) {
    StoredShareMember member = parse(row);
    return sessions
        .read(member.getSession())
        .thenCompose(session ->
            session.isPresent() && confirms(session.get(), member)
                ? completedFuture(true)
                : delete(shard, row).thenApply(result -> result != AccessRowsResponse.Result.DONE));
  }

  private CompletableFuture<AccessRowsResponse.Result> delete(int shard, TableRow row) {
    return rows.change(
        shard, row.getValue(), List.of(RowTableClient.delete(row.getKey())), Long.MAX_VALUE);
  }

  private static boolean confirms(SessionRows.Stored session, StoredShareMember member) {
    return (session.head().hasNodeId() && session.head().getHolder().equals(member.getHolder()))
        || session.subscriptions().getNotesList().stream()
            .anyMatch(note -> note.endsWith(member.getLabel()));
  }

  private static StoredShareMember parse(TableRow row) {
    return RowTableClient.parse(StoredShareMember.parser(), row);
  }

  private static ByteString prefix(String queue) {
    return SessionKeys.key(SessionKeys.SHARE_MEMBER, queue + "/");
  }
}
