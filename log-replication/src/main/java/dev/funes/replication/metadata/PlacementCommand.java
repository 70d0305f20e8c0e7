package dev.funes.replication.metadata;

import dev.funes.cluster.NodeDuty;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.command.UnknownCommandException;
import dev.funes.replication.command.WireFormat;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The metadata commands that change the nodes, the placement or the feature level; types 5 to 12,
 * 85 to 87, and 90.
 */
sealed interface PlacementCommand extends MetadataCommand {

  byte FOUND = 5;
  byte REGISTER_NODE = 6;
  byte ADD_NODE = 7;
  byte REMOVE_NODE = 8;
  byte SET_REPLICAS = 9;
  byte SET_DUTY = 10;
  byte SET_BALANCING = 11;
  byte SET_LEVEL = 12;
  byte SET_RAFT_GROUP_TARGET = 85;
  byte ADD_RAFT_GROUP = 86;
  byte RAFT_GROUP_FOUNDED = 87;
  byte SET_UUID = 90;

  /** Stores the initial placement from the founders' configuration, unless one is stored. */
  record Found(Placement placement) implements PlacementCommand {}

  /** Registers a node's address and the id of its data directory. */
  record RegisterNode(NodeEndpoint endpoint, String dataId) implements PlacementCommand {}

  record AddNode(NodeEndpoint endpoint) implements PlacementCommand {}

  /** Removes a node. Rejected while a data Raft group is placed on it. */
  record RemoveNode(NodeId node) implements PlacementCommand {}

  /** Moves a data Raft group, if it is still placed on {@code expected}. */
  record SetReplicas(RaftGroupId group, List<NodeId> expected, List<NodeId> next)
      implements PlacementCommand {

    public SetReplicas {
      expected = List.copyOf(expected);
      next = List.copyOf(next);
    }
  }

  record SetDuty(NodeId node, NodeDuty duty) implements PlacementCommand {}

  record SetBalancing(boolean balancing) implements PlacementCommand {}

  /** Raises the feature level, unless the cluster has a node that has not confirmed it. */
  record SetLevel(int level, List<NodeId> confirmed) implements PlacementCommand {

    public SetLevel {
      confirmed = List.copyOf(confirmed);
    }
  }

  /**
   * Sets the number of data Raft groups that the cluster grows to.
   *
   * @param balances also starts balancing, so that the plan covers both
   */
  record SetRaftGroupTarget(int count, boolean balances) implements PlacementCommand {}

  /** Adds a data Raft group, if it is the next one and no other is being founded. */
  record AddRaftGroup(RaftGroupId group, List<NodeId> founders) implements PlacementCommand {
    public AddRaftGroup {
      founders = List.copyOf(founders);
    }
  }

  /** An added Raft group has had a leader, and may get partitions. */
  record RaftGroupFounded(RaftGroupId group) implements PlacementCommand {}

  /** Gives the cluster its UUID, unless it has one. */
  record SetUuid(String uuid) implements PlacementCommand {}

  @Override
  default ByteBuffer encode() {
    return switch (this) {
      case SetRaftGroupTarget(int count, boolean balances) ->
          MetadataCommand.header(SET_RAFT_GROUP_TARGET, Integer.BYTES + Byte.BYTES)
              .putInt(count)
              .put((byte) (balances ? 1 : 0))
              .flip();
      case AddRaftGroup(RaftGroupId group, List<NodeId> founders) -> {
        ByteBuffer out =
            MetadataCommand.header(
                ADD_RAFT_GROUP, Integer.BYTES + PlacementWire.idsBytes(founders));
        PlacementWire.putIds(out.putInt(group.value()), founders);
        yield out.flip();
      }
      case RaftGroupFounded(RaftGroupId group) ->
          MetadataCommand.header(RAFT_GROUP_FOUNDED, Integer.BYTES).putInt(group.value()).flip();
      case SetUuid(String uuid) -> {
        ByteBuffer out = MetadataCommand.header(SET_UUID, WireFormat.stringBytes(uuid));
        WireFormat.putString(out, uuid);
        yield out.flip();
      }
      case Found(Placement placement) -> {
        ByteBuffer out = MetadataCommand.header(FOUND, PlacementWire.placementBytes(placement));
        PlacementWire.putPlacement(out, placement);
        yield out.flip();
      }
      case RegisterNode(NodeEndpoint endpoint, String dataId) -> {
        ByteBuffer out =
            MetadataCommand.header(
                REGISTER_NODE,
                PlacementWire.endpointBytes(endpoint) + WireFormat.stringBytes(dataId));
        PlacementWire.putEndpoint(out, endpoint);
        WireFormat.putString(out, dataId);
        yield out.flip();
      }
      case AddNode(NodeEndpoint endpoint) -> {
        ByteBuffer out = MetadataCommand.header(ADD_NODE, PlacementWire.endpointBytes(endpoint));
        PlacementWire.putEndpoint(out, endpoint);
        yield out.flip();
      }
      case RemoveNode(NodeId node) ->
          MetadataCommand.header(REMOVE_NODE, Integer.BYTES).putInt(node.value()).flip();
      case SetReplicas(RaftGroupId group, List<NodeId> expected, List<NodeId> next) -> {
        ByteBuffer out =
            MetadataCommand.header(
                SET_REPLICAS,
                Integer.BYTES + PlacementWire.idsBytes(expected) + PlacementWire.idsBytes(next));
        out.putInt(group.value());
        PlacementWire.putIds(out, expected);
        PlacementWire.putIds(out, next);
        yield out.flip();
      }
      case SetDuty(NodeId node, NodeDuty duty) -> {
        ByteBuffer out = MetadataCommand.header(SET_DUTY, Integer.BYTES + PlacementWire.DUTY_BYTES);
        out.putInt(node.value());
        PlacementWire.putDuty(out, duty);
        yield out.flip();
      }
      case SetBalancing(boolean balancing) ->
          MetadataCommand.header(SET_BALANCING, Byte.BYTES).put((byte) (balancing ? 1 : 0)).flip();
      case SetLevel(int level, List<NodeId> confirmed) -> {
        ByteBuffer out =
            MetadataCommand.header(SET_LEVEL, Integer.BYTES + PlacementWire.idsBytes(confirmed));
        PlacementWire.putIds(out.putInt(level), confirmed);
        yield out.flip();
      }
    };
  }

  /** Reads the body of a command with one of these type numbers. */
  static PlacementCommand decode(byte type, ByteBuffer in) {
    return switch (type) {
      case FOUND -> new Found(PlacementWire.readPlacement(in));
      case REGISTER_NODE ->
          new RegisterNode(PlacementWire.readEndpoint(in), WireFormat.readString(in));
      case ADD_NODE -> new AddNode(PlacementWire.readEndpoint(in));
      case REMOVE_NODE -> new RemoveNode(PlacementWire.readNode(in));
      case SET_REPLICAS ->
          new SetReplicas(
              PlacementWire.readGroup(in), PlacementWire.readIds(in), PlacementWire.readIds(in));
      case SET_DUTY -> new SetDuty(PlacementWire.readNode(in), PlacementWire.readDuty(in));
      case SET_BALANCING -> new SetBalancing(WireFormat.readFlag(in));
      case SET_UUID -> new SetUuid(WireFormat.readString(in));
      case SET_LEVEL -> new SetLevel(PlacementWire.readFeatureLevel(in), PlacementWire.readIds(in));
      case SET_RAFT_GROUP_TARGET ->
          new SetRaftGroupTarget(WireFormat.readInt(in), WireFormat.readFlag(in));
      case ADD_RAFT_GROUP ->
          new AddRaftGroup(PlacementWire.readGroup(in), PlacementWire.readIds(in));
      case RAFT_GROUP_FOUNDED -> new RaftGroupFounded(PlacementWire.readGroup(in));
      default ->
          throw new UnknownCommandException(
              "metadata command type",
              type,
              "1 to %d, %d to %d, 30 and 31"
                  .formatted(SET_LEVEL, TopicMetadataCommand.CREATE, TopicMetadataCommand.DELETE));
    };
  }
}
