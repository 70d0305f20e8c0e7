package dev.funes.replication.command;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.BookmarkExists;
import dev.funes.replication.command.Outcome.BookmarksFull;
import dev.funes.replication.command.Outcome.ClassicRejection;
import dev.funes.replication.command.Outcome.Conflict;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.replication.command.Outcome.Fenced;
import dev.funes.replication.command.Outcome.GroupUpdated;
import dev.funes.replication.command.Outcome.Invalid;
import dev.funes.replication.command.Outcome.NoOpenSlot;
import dev.funes.replication.command.Outcome.NotOwner;
import dev.funes.replication.command.Outcome.OutOfOrder;
import dev.funes.replication.command.Outcome.UnknownBookmark;
import dev.funes.replication.command.Outcome.UnknownGroup;
import dev.funes.replication.command.Outcome.UnknownMember;
import dev.funes.replication.command.Outcome.UnknownPartition;
import dev.funes.replication.command.Outcome.UnknownProducer;
import dev.funes.replication.command.Outcome.VersionConflict;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The result of applying an entry: {@code [version:u8][count:i32]} and one outcome per command. */
public record EntryReply(List<Applied> outcomes) {

  private static final byte VERSION = 1;

  private static final byte APPENDED = 1;
  private static final byte DUPLICATE = 2;
  private static final byte DONE = 3;
  private static final byte UNKNOWN_PARTITION = 4;
  private static final byte OUT_OF_ORDER = 5;
  private static final byte FENCED = 6;
  private static final byte UNKNOWN_PRODUCER = 7;
  private static final byte INVALID = 8;
  private static final byte CONFLICT = 9;
  private static final byte NOT_OWNER = 10;
  private static final byte UNKNOWN_MEMBER = 11;
  private static final byte GROUP_UPDATED = 12;
  private static final byte VERSION_CONFLICT = 13;
  private static final byte UNKNOWN_GROUP = 14;
  private static final byte BOOKMARK_EXISTS = 15;
  private static final byte UNKNOWN_BOOKMARK = 16;
  private static final byte BOOKMARKS_FULL = 17;
  private static final byte CLASSIC_REJECTION = 24;
  private static final byte NO_OPEN_SLOT = 25;
  private static final byte TRANSACTION = 40;
  private static final byte ROWS_CHANGED = 60;
  private static final byte EACH = 70;
  private static final byte MOVING = 71;

  public EntryReply {
    outcomes = List.copyOf(outcomes);
  }

  public ByteBuffer encode() {
    ByteBuffer out = ByteBuffer.allocate(Byte.BYTES + listBytes(outcomes)).put(VERSION);
    encodeList(outcomes, out);
    return out.flip();
  }

  private static int listBytes(List<Applied> outcomes) {
    int size = Integer.BYTES;
    for (Applied outcome : outcomes) {
      size += sizeBytes(outcome);
    }
    return size;
  }

  private static void encodeList(List<Applied> outcomes, ByteBuffer out) {
    out.putInt(outcomes.size());
    for (Applied outcome : outcomes) {
      encode(outcome, out);
    }
  }

  private static int sizeBytes(Applied outcome) {
    return Byte.BYTES
        + switch (outcome) {
          case Appended _, Conflict _, VersionConflict _, Outcome.RowsChanged _ -> Long.BYTES;
          case Outcome.Each(List<Applied> each) -> listBytes(each);
          case GroupUpdated _ -> 2 * Long.BYTES;
          case NotOwner _ -> WireFormat.PARTITION_BYTES;
          case BookmarksFull _ -> Integer.BYTES;
          case OutOfOrder _ -> 2 * Integer.BYTES;
          case ClassicRejection rejection -> WireFormat.stringBytes(rejection.name());
          case TransactionOutcome transaction -> TransactionOutcomeCodec.sizeBytes(transaction);
          case Fenced _ -> Short.BYTES;
          case Invalid(String why) -> WireFormat.stringBytes(why);
          case Done _,
              NoOpenSlot _,
              UnknownPartition _,
              Outcome.Moving _,
              UnknownProducer _,
              UnknownMember _,
              UnknownGroup _,
              BookmarkExists _,
              UnknownBookmark _ ->
              0;
        };
  }

  private static void encode(Applied outcome, ByteBuffer out) {
    switch (outcome) {
      case Appended(long baseOffset, boolean duplicate) ->
          out.put(duplicate ? DUPLICATE : APPENDED).putLong(baseOffset);
      case TransactionOutcome transaction ->
          TransactionOutcomeCodec.encode(transaction, out.put(TRANSACTION));
      case NoOpenSlot _ -> out.put(NO_OPEN_SLOT);
      case Outcome.Each(List<Applied> each) -> encodeList(each, out.put(EACH));
      case Done _ -> out.put(DONE);
      case Outcome.Moving _ -> out.put(MOVING);
      case UnknownPartition _ -> out.put(UNKNOWN_PARTITION);
      case OutOfOrder(int expected, int sequence) ->
          out.put(OUT_OF_ORDER).putInt(expected).putInt(sequence);
      case Fenced(short epoch) -> out.put(FENCED).putShort(epoch);
      case UnknownProducer _ -> out.put(UNKNOWN_PRODUCER);
      case Invalid(String why) -> WireFormat.putString(out.put(INVALID), why);
      case Conflict(long endOffset) -> out.put(CONFLICT).putLong(endOffset);
      case NotOwner(PartitionId partition) ->
          WireFormat.putPartition(out.put(NOT_OWNER), partition);
      case ClassicRejection rejection ->
          WireFormat.putString(out.put(CLASSIC_REJECTION), rejection.name());
      case UnknownMember _ -> out.put(UNKNOWN_MEMBER);
      case GroupUpdated(long version, long historyId) ->
          out.put(GROUP_UPDATED).putLong(version).putLong(historyId);
      case VersionConflict(long version) -> out.put(VERSION_CONFLICT).putLong(version);
      case Outcome.RowsChanged(long version) -> out.put(ROWS_CHANGED).putLong(version);
      case UnknownGroup _ -> out.put(UNKNOWN_GROUP);
      case BookmarkExists _ -> out.put(BOOKMARK_EXISTS);
      case UnknownBookmark _ -> out.put(UNKNOWN_BOOKMARK);
      case BookmarksFull(int bookmarksMax) -> out.put(BOOKMARKS_FULL).putInt(bookmarksMax);
    }
  }

  /**
   * Decodes a reply from this node's own state machine.
   *
   * @throws MalformedEntryException if the bytes are not a valid reply
   */
  public static EntryReply decode(ByteBuffer in) {
    if (WireFormat.readByte(in) != VERSION) {
      throw new MalformedEntryException("expected reply version " + VERSION);
    }
    EntryReply reply = new EntryReply(decodeList(in));
    WireFormat.readEnd(in);
    return reply;
  }

  private static List<Applied> decodeList(ByteBuffer in) {
    int count = WireFormat.readCount(in, Byte.BYTES);
    List<Applied> outcomes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      outcomes.add(decodeOne(in));
    }
    return outcomes;
  }

  private static Applied decodeOne(ByteBuffer in) {
    byte type = WireFormat.readByte(in);
    return switch (type) {
      case APPENDED -> new Appended(WireFormat.readLong(in), false);
      case DUPLICATE -> new Appended(WireFormat.readLong(in), true);
      case TRANSACTION -> TransactionOutcomeCodec.decode(in);
      case NO_OPEN_SLOT -> new NoOpenSlot();
      case EACH -> new Outcome.Each(decodeList(in));
      case DONE -> new Done();
      case MOVING -> new Outcome.Moving();
      case UNKNOWN_PARTITION -> new UnknownPartition();
      case OUT_OF_ORDER -> new OutOfOrder(WireFormat.readInt(in), WireFormat.readInt(in));
      case FENCED -> {
        WireFormat.requireRemaining(in, Short.BYTES);
        yield new Fenced(in.getShort());
      }
      case UNKNOWN_PRODUCER -> new UnknownProducer();
      case INVALID -> new Invalid(WireFormat.readString(in));
      case CONFLICT -> new Conflict(WireFormat.readLong(in));
      case NOT_OWNER -> new NotOwner(WireFormat.readPartition(in));
      case CLASSIC_REJECTION -> ClassicRejection.valueOf(WireFormat.readString(in));
      case UNKNOWN_MEMBER -> new UnknownMember();
      case GROUP_UPDATED -> new GroupUpdated(WireFormat.readLong(in), WireFormat.readLong(in));
      case VERSION_CONFLICT -> new VersionConflict(WireFormat.readLong(in));
      case ROWS_CHANGED -> new Outcome.RowsChanged(WireFormat.readLong(in));
      case UNKNOWN_GROUP -> new UnknownGroup();
      case BOOKMARK_EXISTS -> new BookmarkExists();
      case UNKNOWN_BOOKMARK -> new UnknownBookmark();
      case BOOKMARKS_FULL -> new BookmarksFull(WireFormat.readInt(in));
      default -> throw new MalformedEntryException("outcome type " + type);
    };
  }
}
