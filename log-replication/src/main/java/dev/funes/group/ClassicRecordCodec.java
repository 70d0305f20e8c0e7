package dev.funes.group;

import dev.funes.group.ClassicMember.Protocol;
import dev.funes.group.ClassicRecord.Phase;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a {@link ClassicRecord} in the style of {@link GroupRecordCodec}. The first byte tells
 * the two kinds apart: native layouts count from 1 and classic layouts from 64.
 */
final class ClassicRecordCodec {
  private static final byte LAYOUT = 64;
  private static final int MEMBER_BYTES_MIN = 9;
  private static final int PROTOCOL_BYTES_MIN = 2;

  /** The position in this list is the stored number. */
  private static final List<Phase> PHASES =
      List.of(Phase.EMPTY, Phase.PREPARING, Phase.COMPLETING, Phase.STABLE);

  private ClassicRecordCodec() {}

  static boolean isClassic(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == LAYOUT;
  }

  static byte[] encode(ClassicRecord record) {
    CompactOutput out = new CompactOutput();
    out.number(LAYOUT);
    out.number(record.version());
    out.number(record.generation());
    out.number(PHASES.indexOf(record.phase()));
    out.text(record.protocolType());
    out.text(record.protocol());
    out.text(record.leaderId());
    out.number(record.emptySinceMillis());
    out.number(record.members().size());
    record.members().forEach(member -> encode(member, out));
    return out.bytes();
  }

  private static void encode(ClassicMember member, CompactOutput out) {
    out.text(member.id());
    out.text(member.instanceId());
    out.text(member.clientId());
    out.text(member.host());
    out.number(member.sessionTimeoutMillis());
    out.number(member.rebalanceTimeoutMillis());
    out.number(member.joinedMillis());
    encodeProtocols(member.protocols(), out);
    out.block(member.assignment().toArray());
  }

  static void encodeProtocols(List<Protocol> protocols, CompactOutput out) {
    out.number(protocols.size());
    for (Protocol protocol : protocols) {
      out.text(protocol.name());
      out.block(protocol.metadata().toArray());
    }
  }

  static List<Protocol> decodeProtocols(CompactInput in) {
    List<Protocol> protocols = new ArrayList<>();
    for (int i = in.count(PROTOCOL_BYTES_MIN); i > 0; i--) {
      protocols.add(new Protocol(in.text(), OpaqueBytes.copyOf(in.block())));
    }
    return protocols;
  }

  static ClassicRecord decode(byte[] bytes) {
    CompactInput in = new CompactInput(bytes);
    in.number(); // The layout, which isClassic has checked.
    long version = in.number();
    int generation = in.range(Integer.MAX_VALUE);
    Phase phase = PHASES.get(in.range(PHASES.size() - 1));
    String protocolType = in.text();
    String protocol = in.text();
    String leaderId = in.text();
    long emptySinceMillis = in.number();
    List<ClassicMember> members = new ArrayList<>();
    for (int i = in.count(MEMBER_BYTES_MIN); i > 0; i--) {
      members.add(decodeMember(in));
    }
    in.end();
    return new ClassicRecord(
        version, generation, phase, protocolType, protocol, leaderId, emptySinceMillis, members);
  }

  private static ClassicMember decodeMember(CompactInput in) {
    String id = in.text();
    String instanceId = in.text();
    String clientId = in.text();
    String host = in.text();
    int sessionTimeoutMillis = in.range(Integer.MAX_VALUE);
    int rebalanceTimeoutMillis = in.range(Integer.MAX_VALUE);
    long joinedMillis = in.number();
    List<Protocol> protocols = decodeProtocols(in);
    return new ClassicMember(
        id,
        instanceId,
        clientId,
        host,
        sessionTimeoutMillis,
        rebalanceTimeoutMillis,
        joinedMillis,
        protocols,
        OpaqueBytes.copyOf(in.block()));
  }
}
