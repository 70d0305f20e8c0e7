/**
 * The queue engine, which runs on the leaders of the data Raft groups. A {@code
 * QueuePartitionState} is one queue on one partition, and its comment shows the states of a record.
 * A {@code QueueStateMachine} holds a queue's partitions in one Raft group. Its {@code QueueRunner}
 * advances it in <i>steps</i>, each of which is one change of the replicated rows.
 *
 * <ul>
 *   <li><b>Leadership and threads:</b> {@code QueueEngine}, {@code EngineContext}, {@code
 *       QueueLeaderships}, {@code QueueLeadership}, {@code QueueRunner}, {@code
 *       QueueTurnScheduler}, {@code QueueInbox}, {@code QueueParticipant}, {@code TailDemand},
 *       {@code LoadedQueueState}, {@code NodeMemory}, {@code ClockJumps}.
 *   <li><b>Steps:</b> {@code QueueStateMachine}, {@code QueueStep}, {@code PhaseTimer}, {@code
 *       StepWriter}.
 *   <li><b>Calls:</b> {@code QueueCall}, {@code LeaseCall}, {@code SettleCall}, {@code StageCall},
 *       {@code CloseSlotCall}, {@code RenewCall}, {@code PurgeCall}, {@code RedriveCall}, {@code
 *       RewindCall}, {@code ReportCall}, {@code BacklogCall}, {@code DescribeCall}, {@code
 *       PartitionReadCall}, {@code PeekCall}, {@code InspectCall}, {@code DeadLettersCall}.
 *   <li><b>Consumers:</b> {@code LeaseHolders}, {@code SubscribedHolder}, {@code LeaseWaiters},
 *       {@code LeaseGrant}, {@code SpareCredit}, {@code CreditHistory}, {@code LeaderRenewals},
 *       {@code HolderRoster}.
 *   <li><b>A partition's state:</b> {@code QueuePartitionState}, {@code QueueProgress}, {@code
 *       UnsettledWindow}, {@code UnsettledRange}, {@code PurgedTail}, {@code StagedSettlements},
 *       {@code QueuePartitionRewind}.
 *   <li><b>Choosing the next record:</b> {@code LeaseCursor}, {@code LevelCursor}, {@code
 *       UnreadCursor}, {@code KeyOrder}, {@code GroupOwners}, {@code KeyBatches}, {@code
 *       RequeueOrder}, {@code PriorityScan}, {@code PriorityBacklog}, {@code LevelSpans}.
 *   <li><b>Selectors:</b> {@code QueueSelectors}, {@code ActiveSelector}, {@code SelectorSearch},
 *       {@code SelectorCandidates}.
 *   <li><b>Rules and limits:</b> {@code RecordRules}, {@code RecordTraits}, {@code RecordExpiry},
 *       {@code QueueFilterCheck}, {@code BacklogCounter}, {@code UnreadDelays}, {@code
 *       RequeueCause}, {@code DropReason}.
 *   <li><b>Reading the log:</b> {@code QueuePartitionLog}, {@code ReplicaLog}, {@code ChunkCache},
 *       {@code DecodedChunk}, {@code TailScan}.
 *   <li><b>Row storage:</b> {@code StoredRows}, {@code ReplicaRows}, {@code RowDraft}, {@code
 *       RowKeys}, {@code RowValues}.
 *   <li><b>Kinds of rows:</b> {@code OffsetRows}, {@code WaitingRows}, {@code WaitingRow}, {@code
 *       BlockedRows}, {@code DeadRows}, {@code DeadLetterRow}, {@code PurgedRow}.
 *   <li><b>Reporting:</b> {@code QueueStateFigures}, {@code QueuePartitionFigures}, {@code
 *       FigureReader}, {@code RecordInspector}, {@code DeadLetterNotices}, {@code ChangedQueue}.
 * </ul>
 */
@NullMarked
package dev.funes.broker.queue.engine;

import org.jspecify.annotations.NullMarked;
