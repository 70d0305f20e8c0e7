package dev.funes.server.grpc.transport;

import dev.funes.proto.v1.ActivityServiceGrpc;
import dev.funes.proto.v1.AddressServiceGrpc;
import dev.funes.proto.v1.BackupPeerServiceGrpc;
import dev.funes.proto.v1.BackupServiceGrpc;
import dev.funes.proto.v1.CatalogPeerServiceGrpc;
import dev.funes.proto.v1.ClockServiceGrpc;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.ConnectionServiceGrpc;
import dev.funes.proto.v1.DeduplicationPeerServiceGrpc;
import dev.funes.proto.v1.DeduplicationServiceGrpc;
import dev.funes.proto.v1.DefinitionsServiceGrpc;
import dev.funes.proto.v1.DiagnosticsServiceGrpc;
import dev.funes.proto.v1.DiskServiceGrpc;
import dev.funes.proto.v1.ExchangeServiceGrpc;
import dev.funes.proto.v1.GroupServiceGrpc;
import dev.funes.proto.v1.IdentityServiceGrpc;
import dev.funes.proto.v1.ImpactServiceGrpc;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.LoginServiceGrpc;
import dev.funes.proto.v1.MirrorServiceGrpc;
import dev.funes.proto.v1.NodeReportServiceGrpc;
import dev.funes.proto.v1.OffsetServiceGrpc;
import dev.funes.proto.v1.PolicyServiceGrpc;
import dev.funes.proto.v1.QueuePeerServiceGrpc;
import dev.funes.proto.v1.QueueRestoreServiceGrpc;
import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.RaftGroupServiceGrpc;
import dev.funes.proto.v1.RemovalServiceGrpc;
import dev.funes.proto.v1.RoleServiceGrpc;
import dev.funes.proto.v1.RowPeerServiceGrpc;
import dev.funes.proto.v1.SchemaServiceGrpc;
import dev.funes.proto.v1.ScrubServiceGrpc;
import dev.funes.proto.v1.SecurityServiceGrpc;
import dev.funes.proto.v1.SessionServiceGrpc;
import dev.funes.proto.v1.SharedAppendPeerServiceGrpc;
import dev.funes.proto.v1.TopicServiceGrpc;
import dev.funes.proto.v1.TraceServiceGrpc;
import dev.funes.proto.v1.TransactionPeerServiceGrpc;
import dev.funes.proto.v1.TransactionServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Who may call an RPC while security is on. A method that is not declared here is rejected. */
public enum RpcAccess {
  /** The call needs no identity. */
  ANYONE,
  /** The call needs an identity. The broker then applies the access rules. */
  CLIENTS,
  /** The call needs the certificate of a node of this cluster. */
  NODES;

  /** By full method name, such as {@code funes.v1.LogService/Produce}. */
  public static final Map<String, RpcAccess> DECLARED =
      Stream.of(
              ANYONE.to(HealthGrpc.SERVICE_NAME, "Check", "Watch"),
              ANYONE.to(LoginServiceGrpc.SERVICE_NAME, "DescribeLogin"),
              CLIENTS.to(ServerReflectionGrpc.SERVICE_NAME, "ServerReflectionInfo"),
              CLIENTS.to(
                  LogServiceGrpc.SERVICE_NAME,
                  "Produce",
                  "Fetch",
                  "ListOffsets",
                  "AllocateProducerId"),
              CLIENTS.to(
                  TopicServiceGrpc.SERVICE_NAME,
                  "CreateTopic",
                  "ListTopics",
                  "DescribeTopic",
                  "AlterTopic",
                  "AlterTopicConfigs",
                  "AddPartitions",
                  "DeleteTopic",
                  "TrimTopic"),
              CLIENTS.to(
                  OffsetServiceGrpc.SERVICE_NAME,
                  "CommitOffsets",
                  "CopyOffsets",
                  "StageOffsets",
                  "FetchOffsets",
                  "DeleteOffsets",
                  "ResetOffsets",
                  "OffsetHistory",
                  "PutBookmark",
                  "ListBookmarks",
                  "DeleteBookmark"),
              CLIENTS.to(
                  GroupServiceGrpc.SERVICE_NAME,
                  "Member",
                  "ListGroups",
                  "DescribeGroup",
                  "DeleteGroup",
                  "PauseGroup",
                  "KickMember"),
              NODES.to(GroupServiceGrpc.SERVICE_NAME, "StartPartitions"),
              CLIENTS.to(
                  ClusterServiceGrpc.SERVICE_NAME,
                  "DescribeCluster",
                  "AddNode",
                  "RemoveNode",
                  "DrainNode",
                  "ReplaceNode",
                  "Balance",
                  "AddRaftGroups",
                  "StartPartitionMoves",
                  "ListPartitionMoves",
                  "CancelPartitionMoves",
                  "BalancePartitions",
                  "TransferLeader",
                  "UpgradeCluster"),
              CLIENTS.to(
                  SecurityServiceGrpc.SERVICE_NAME,
                  "AlterUser",
                  "DeleteUser",
                  "ListUsers",
                  "AlterAccounts",
                  "CreateAccessKey",
                  "DeleteAccessKey",
                  "ListAccessKeys",
                  "AddAcls",
                  "RemoveAcls",
                  "ListAcls",
                  "TestAccess",
                  "AlterQuota",
                  "ListQuotas"),
              CLIENTS.to(
                  RoleServiceGrpc.SERVICE_NAME,
                  "AlterRole",
                  "DeleteRole",
                  "ListRoles",
                  "DescribeRole"),
              CLIENTS.to(
                  TransactionServiceGrpc.SERVICE_NAME,
                  "InitTransactions",
                  "EndTransaction",
                  "ListTransactions",
                  "DescribeTransaction",
                  "AbortTransaction"),
              NODES.to(
                  TransactionPeerServiceGrpc.SERVICE_NAME,
                  "Enlist",
                  "ExtendTransaction",
                  "CloseSlots",
                  "ListRaftGroupTransactions"),
              CLIENTS.to(
                  QueueServiceGrpc.SERVICE_NAME,
                  "CreateQueue",
                  "AlterQueue",
                  "DeleteQueue",
                  "ListQueues",
                  "DescribeQueue",
                  "Consume",
                  "Receive",
                  "Settle",
                  "StageSettlements",
                  "PeekQueue",
                  "ListDeadLetters",
                  "Redrive",
                  "SendBack",
                  "PurgeQueue",
                  "RewindQueue"),
              NODES.to(
                  QueuePeerServiceGrpc.SERVICE_NAME,
                  "LeaseRecords",
                  "RenewHolders",
                  "SettleParts",
                  "DescribeParts",
                  "ReadDeadLetters",
                  "PeekPartition",
                  "InspectRecord",
                  "RedriveParts",
                  "PurgeParts",
                  "RemoveParts",
                  "ReportForwarding",
                  "TakePermits",
                  "RestoreParts",
                  "RewindParts"),
              CLIENTS.to(
                  QueueRestoreServiceGrpc.SERVICE_NAME,
                  "BeginQueueRestore",
                  "WriteQueueState",
                  "FinishQueueRestores"),
              CLIENTS.to(TraceServiceGrpc.SERVICE_NAME, "TraceMessages", "LookUpKey"),
              CLIENTS.to(RemovalServiceGrpc.SERVICE_NAME, "RemoveMessages"),
              CLIENTS.to(ImpactServiceGrpc.SERVICE_NAME, "AssessChanges"),
              NODES.to(ImpactServiceGrpc.SERVICE_NAME, "ForecastRetention"),
              CLIENTS.to(
                  SchemaServiceGrpc.SERVICE_NAME,
                  "RegisterSchema",
                  "LookUpSchema",
                  "CheckSchema",
                  "GetSchema",
                  "GetSubjectVersion",
                  "ListSubjects",
                  "DescribeSubject",
                  "DeleteSchemas",
                  "GetCompatibility",
                  "SetCompatibility",
                  "ImportSchema",
                  "SkipSchemaIds",
                  "GetRegistryMode",
                  "SetRegistryMode",
                  "SetSemantics",
                  "DecodeValues",
                  "EncodeValues"),
              CLIENTS.to(
                  ExchangeServiceGrpc.SERVICE_NAME,
                  "ListExchanges",
                  "DescribeExchange",
                  "CreateExchange",
                  "DeleteExchange",
                  "CreateBinding",
                  "DeleteBinding",
                  "ListRoutes",
                  "TakeOverRoutes",
                  "DeleteRoutes"),
              CLIENTS.to(
                  DefinitionsServiceGrpc.SERVICE_NAME, "ExportDefinitions", "ApplyDefinitions"),
              CLIENTS.to(PolicyServiceGrpc.SERVICE_NAME, "ListPolicies", "ChangePolicies"),
              CLIENTS.to(SessionServiceGrpc.SERVICE_NAME, "ListSessions", "DeleteSession"),
              CLIENTS.to(ActivityServiceGrpc.SERVICE_NAME, "GetActivity", "GetActivityHistory"),
              CLIENTS.to(DiagnosticsServiceGrpc.SERVICE_NAME, "Explain", "CheckNodes"),
              NODES.to(DiagnosticsServiceGrpc.SERVICE_NAME, "ReportPartitions"),
              NODES.to(ActivityServiceGrpc.SERVICE_NAME, "SampleNode"),
              CLIENTS.to(ConnectionServiceGrpc.SERVICE_NAME, "ListConnections", "CloseConnection"),
              CLIENTS.to(BackupServiceGrpc.SERVICE_NAME, "StartBackup", "DescribeBackup"),
              NODES.to(BackupPeerServiceGrpc.SERVICE_NAME, "RunBackupStep", "ReportBackups"),
              CLIENTS.to(
                  MirrorServiceGrpc.SERVICE_NAME,
                  "CreateMirror",
                  "ListMirrors",
                  "ReportMirrors",
                  "ChangeMirror",
                  "AccessCopyProgress",
                  "CopyShareGroup"),
              CLIENTS.to(ScrubServiceGrpc.SERVICE_NAME, "StartScrub"),
              NODES.to(ScrubServiceGrpc.SERVICE_NAME, "ReadStoredBatches"),
              NODES.to(
                  ClusterServiceGrpc.SERVICE_NAME,
                  "RegisterNode",
                  "ApplyMoveStep",
                  "DecideMove",
                  "ReportMove"),
              NODES.to(AddressServiceGrpc.SERVICE_NAME, "AdvertisedAddress"),
              NODES.to(
                  CatalogPeerServiceGrpc.SERVICE_NAME,
                  "ChangeCatalog",
                  "AwaitCatalog",
                  "DropDeletedPartitions",
                  "LockTopic"),
              CLIENTS.to(DeduplicationServiceGrpc.SERVICE_NAME, "ImportIds"),
              NODES.to(DeduplicationPeerServiceGrpc.SERVICE_NAME, "AppendOnce", "FindIds"),
              NODES.to(SharedAppendPeerServiceGrpc.SERVICE_NAME, "AppendShared"),
              CLIENTS.to(ClockServiceGrpc.SERVICE_NAME, "ReadClock"),
              NODES.to(IdentityServiceGrpc.SERVICE_NAME, "Identify"),
              NODES.to(DiskServiceGrpc.SERVICE_NAME, "DiskState"),
              NODES.to(
                  RowPeerServiceGrpc.SERVICE_NAME, "AccessRows", "RecallRows", "FindSubscribers"),
              NODES.to(NodeReportServiceGrpc.SERVICE_NAME, "NodeReport"),
              NODES.to(
                  RaftGroupServiceGrpc.SERVICE_NAME,
                  "DescribeCheckpoint",
                  "ReadCheckpointFile",
                  "ForgetReplica",
                  "DescribeReplica",
                  "ProbeLinks",
                  "CompareSpeed"))
          .flatMap(Function.identity())
          .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

  private Stream<Map.Entry<String, RpcAccess>> to(String service, String... methods) {
    return Arrays.stream(methods)
        .map(method -> Map.entry(MethodDescriptor.generateFullMethodName(service, method), this));
  }
}
