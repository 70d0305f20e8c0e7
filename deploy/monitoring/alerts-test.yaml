# Unit tests for alerts.yaml. Each test has a series that must alert, and a similar one that must not.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: FunesNodeDown
    interval: 1m
    input_series:
      - {series: 'up{job="funes", instance="a"}', values: 0x30}
      - {series: 'up{job="funes", instance="b"}', values: 1 0 1x28}
    alert_rule_test:
      - {alertname: FunesNodeDown, eval_time: 0m, exp_alerts: []}
      - alertname: FunesNodeDown
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: critical}
            exp_annotations: {summary: "Prometheus cannot scrape a."}

  - name: FunesNodeNotReady
    interval: 1m
    input_series:
      - {series: 'funes_ready{job="funes", instance="a"}', values: 0x30}
      - {series: 'funes_ready{job="funes", instance="b"}', values: 0x5 1x24}
    alert_rule_test:
      - {alertname: FunesNodeNotReady, eval_time: 0m, exp_alerts: []}
      - alertname: FunesNodeNotReady
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "a is not ready. Its /readyz gives the reasons."}

  - name: FunesRaftGroupLeaderless
    interval: 1m
    input_series:
      - {series: 'funes_raft_leaderless{job="funes", instance="a", raft_group="1"}', values: 1x30}
      - {series: 'funes_raft_leaderless{job="funes", instance="b", raft_group="1"}', values: 1x30}
      - {series: 'funes_raft_leaderless{job="funes", instance="a", raft_group="2"}', values: 1x30}
      - {series: 'funes_raft_leaderless{job="funes", instance="b", raft_group="2"}', values: 0x30}
    alert_rule_test:
      - {alertname: FunesRaftGroupLeaderless, eval_time: 0m, exp_alerts: []}
      - alertname: FunesRaftGroupLeaderless
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, raft_group: "1", severity: critical}
            exp_annotations: {summary: "Raft group 1 has no leader."}

  - name: FunesFrequentElections
    interval: 1m
    input_series:
      - {series: 'funes_raft_elections_total{job="funes", instance="a", raft_group="1"}', values: 0+2x30}
      - {series: 'funes_raft_elections_total{job="funes", instance="a", raft_group="2"}', values: 0x10 3x19}
    alert_rule_test:
      - {alertname: FunesFrequentElections, eval_time: 0m, exp_alerts: []}
      - alertname: FunesFrequentElections
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, raft_group: "1", severity: warning}
            exp_annotations: {summary: "Raft group 1 had more than 10 elections in 15 minutes."}

  - name: FunesReplicaStalled
    interval: 1m
    input_series:
      - {series: 'funes_raft_stalled{job="funes", instance="a", raft_group="1"}', values: 1x30}
      - {series: 'funes_raft_stalled{job="funes", instance="b", raft_group="1"}', values: 0x30}
    alert_rule_test:
      - {alertname: FunesReplicaStalled, eval_time: 0m, exp_alerts: []}
      - alertname: FunesReplicaStalled
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, raft_group: "1", severity: critical}
            exp_annotations: {summary: "Raft group 1 is stalled on a."}

  - name: FunesNodeSlow
    interval: 1m
    input_series:
      - {series: 'funes_node_slow{job="funes", instance="a", cause="disk"}', values: 1x30}
      - {series: 'funes_node_slow{job="funes", instance="a", cause="cpu"}', values: 0x30}
    alert_rule_test:
      - {alertname: FunesNodeSlow, eval_time: 0m, exp_alerts: []}
      - alertname: FunesNodeSlow
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, cause: disk, severity: warning}
            exp_annotations: {summary: "a is much slower than its peers; the cause is disk."}

  - name: FunesPathBroken
    interval: 1m
    input_series:
      - {series: 'funes_path_broken{job="funes", instance="c", from_node="3", to_node="1", port_name="raft-port", port="7080"}', values: 1x30}
      - {series: 'funes_path_broken{job="funes", instance="c", from_node="3", to_node="1", port_name="port", port="7070"}', values: 0x30}
    alert_rule_test:
      - {alertname: FunesPathBroken, eval_time: 0m, exp_alerts: []}
      - alertname: FunesPathBroken
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: c, from_node: "3", to_node: "1", port_name: raft-port, port: "7080", severity: warning}
            exp_annotations: {summary: "Node 3 cannot reach node 1 on raft-port 7080."}

  - name: FunesClockWrong
    interval: 1m
    input_series:
      - {series: 'funes_clock_offset_seconds{job="funes", instance="a"}', values: 0.2x30}
      - {series: 'funes_clock_offset_seconds{job="funes", instance="c"}', values: -120x30}
    alert_rule_test:
      - {alertname: FunesClockWrong, eval_time: 0m, exp_alerts: []}
      - alertname: FunesClockWrong
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: c, severity: warning}
            exp_annotations: {summary: "The clock of c differs from cluster time by 2m 0s."}

  - name: FunesClocksDisagree
    interval: 1m
    input_series:
      - {series: 'funes_clock_agreed{job="funes", instance="a"}', values: 0x30}
      - {series: 'funes_clock_agreed{job="funes", instance="b"}', values: 1x30}
    alert_rule_test:
      - {alertname: FunesClocksDisagree, eval_time: 0m, exp_alerts: []}
      - alertname: FunesClocksDisagree
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "a finds no majority of clocks that agree."}

  - name: FunesClocksJumped
    interval: 1m
    input_series:
      - {series: 'funes_clock_hold_seconds{job="funes", instance="a"}', values: 0 600-60x10}
    alert_rule_test:
      - {alertname: FunesClocksJumped, eval_time: 0m, exp_alerts: []}
      - alertname: FunesClocksJumped
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: funes, severity: critical}
            exp_annotations: {summary: "Most clocks have jumped. Data expires by the new time in 9m 0s."}

  - name: FunesFollowerUnreachable
    interval: 1m
    input_series:
      - {series: 'funes_follower_unreachable{job="funes", instance="a", follower="2"}', values: 1x30}
      - {series: 'funes_follower_unreachable{job="funes", instance="a", follower="3"}', values: 0x30}
    alert_rule_test:
      - {alertname: FunesFollowerUnreachable, eval_time: 0m, exp_alerts: []}
      - alertname: FunesFollowerUnreachable
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, follower: "2", severity: warning}
            exp_annotations: {summary: "Node 2 does not respond to a leader."}

  - name: FunesFollowerLagging
    interval: 1m
    input_series:
      - {series: 'funes_follower_lag_seconds{job="funes", instance="a", follower="2"}', values: 0+60x30}
      - {series: 'funes_follower_lag_seconds{job="funes", instance="a", follower="3"}', values: 1x30}
    alert_rule_test:
      - {alertname: FunesFollowerLagging, eval_time: 0m, exp_alerts: []}
      - alertname: FunesFollowerLagging
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, follower: "2", severity: warning}
            exp_annotations: {summary: "Node 2 is more than 30 seconds behind a leader."}

  - name: FunesDiskFull
    interval: 1m
    input_series:
      - {series: 'funes_disk_short{job="funes", instance="a"}', values: 1x30}
      - {series: 'funes_disk_short{job="funes", instance="b"}', values: 0x30}
    alert_rule_test:
      - {alertname: FunesDiskFull, eval_time: 0m, exp_alerts: []}
      - alertname: FunesDiskFull
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: critical}
            exp_annotations: {summary: "a has reached its disk reserve, and appends are rejected."}

  - name: FunesDiskFillingUp
    interval: 1m
    input_series:
      - {series: 'funes_disk_free_bytes{job="funes", instance="a"}', values: 200-1x30}
      - {series: 'funes_disk_free_bytes{job="funes", instance="b"}', values: 200x30}
      - {series: 'funes_disk_reserve_bytes{job="funes", instance="a"}', values: 50x30}
      - {series: 'funes_disk_reserve_bytes{job="funes", instance="b"}', values: 50x30}
      - {series: 'funes_disk_size_bytes{job="funes", instance="a"}', values: 1000x30}
      - {series: 'funes_disk_size_bytes{job="funes", instance="b"}', values: 1000x30}
    alert_rule_test:
      - {alertname: FunesDiskFillingUp, eval_time: 0m, exp_alerts: []}
      - alertname: FunesDiskFillingUp
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "a will reach its disk reserve within 6 hours."}

  - name: FunesAbandonedMessages
    interval: 1m
    input_series:
      - {series: 'funes_abandoned_bytes{job="funes", instance="a", kind="backlog", queue="jobs", topic="jobs"}', values: 1024x30}
      - {series: 'funes_abandoned_bytes{job="funes", instance="b", kind="backlog", queue="jobs", topic="jobs"}', values: 1024x30}
      - {series: 'funes_abandoned_bytes{job="funes", instance="b", kind="dead-letters", queue="mail", topic="orders"}', values: 1024x30}
      - {series: 'funes_disk_free_bytes{job="funes", instance="a"}', values: 40000x30}
      - {series: 'funes_disk_reserve_bytes{job="funes", instance="a"}', values: 10000x30}
      - {series: 'funes_abandoned_bytes{job="roomy", instance="c", kind="backlog", queue="jobs", topic="jobs"}', values: 2048x30}
      - {series: 'funes_disk_free_bytes{job="roomy", instance="c"}', values: 40000x30}
      - {series: 'funes_disk_reserve_bytes{job="roomy", instance="c"}', values: 10000x30}
    alert_rule_test:
      - {alertname: FunesAbandonedMessages, eval_time: 0m, exp_alerts: []}
      - alertname: FunesAbandonedMessages
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, kind: backlog, queue: jobs, topic: jobs, severity: warning}
            exp_annotations:
              summary: "Waiting messages (backlog) take 2kiB: queue jobs, topic jobs."
              description: "If they are not needed, run 'funes queue delete jobs'."
          - exp_labels: {job: funes, kind: dead-letters, queue: mail, topic: orders, severity: warning}
            exp_annotations:
              summary: "Waiting messages (dead-letters) take 1kiB: queue mail, topic orders."
              description: "If they are not needed, run 'funes queue redrive mail --discard'."

  - name: FunesSlowFsync
    interval: 1m
    input_series:
      - {series: 'funes_fsync_seconds_bucket{job="funes", instance="a", le="0.1"}', values: 0x30}
      - {series: 'funes_fsync_seconds_bucket{job="funes", instance="a", le="2.5"}', values: 0+60x30}
      - {series: 'funes_fsync_seconds_bucket{job="funes", instance="a", le="+Inf"}', values: 0+60x30}
      - {series: 'funes_fsync_seconds_bucket{job="funes", instance="b", le="0.1"}', values: 0+60x30}
      - {series: 'funes_fsync_seconds_bucket{job="funes", instance="b", le="2.5"}', values: 0+60x30}
      - {series: 'funes_fsync_seconds_bucket{job="funes", instance="b", le="+Inf"}', values: 0+60x30}
    alert_rule_test:
      - {alertname: FunesSlowFsync, eval_time: 0m, exp_alerts: []}
      - alertname: FunesSlowFsync
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "The 99th percentile of fsync on a is above 250 ms."}

  - name: FunesCheckpointOverdue
    interval: 1m
    input_series:
      - {series: 'funes_checkpoint_age_seconds{job="funes", instance="a", raft_group="1"}', values: 4000+60x30}
      - {series: 'funes_checkpoint_age_seconds{job="funes", instance="b", raft_group="1"}', values: 4000+60x30}
      - {series: 'funes_checkpoint_pending_entries{job="funes", instance="a", raft_group="1"}', values: 5x30}
      - {series: 'funes_checkpoint_pending_entries{job="funes", instance="b", raft_group="1"}', values: 0x30}
    alert_rule_test:
      - {alertname: FunesCheckpointOverdue, eval_time: 0m, exp_alerts: []}
      - alertname: FunesCheckpointOverdue
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, raft_group: "1", severity: warning}
            exp_annotations: {summary: "Raft group 1 on a has written no checkpoint for an hour."}

  - name: FunesCorruptionFound
    interval: 1m
    input_series:
      - {series: 'funes_scrub_corrupt_batches_total{job="funes", instance="a"}', values: 0x5 1x24}
      - {series: 'funes_scrub_corrupt_batches_total{job="funes", instance="b"}', values: 1x30}
    alert_rule_test:
      - {alertname: FunesCorruptionFound, eval_time: 0m, exp_alerts: []}
      - alertname: FunesCorruptionFound
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "a found corrupt batches. Check its disk."}

  - name: FunesCorruptionNotRepaired
    interval: 1m
    input_series:
      - {series: 'funes_scrub_corrupt_segments{job="funes", instance="a"}', values: 1x30}
      - {series: 'funes_scrub_corrupt_segments{job="funes", instance="b"}', values: 1x5 0x24}
    alert_rule_test:
      - {alertname: FunesCorruptionNotRepaired, eval_time: 0m, exp_alerts: []}
      - alertname: FunesCorruptionNotRepaired
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: critical}
            exp_annotations: {summary: "a cannot repair a corrupt segment."}

  - name: FunesConsumerLagging
    interval: 1m
    input_series:
      - {series: 'funes_group_lag_seconds{job="funes", instance="a", group="billing", topic="orders"}', values: 0+60x30}
      - {series: 'funes_group_lag_seconds{job="funes", instance="a", group="audit", topic="orders"}', values: 20x30}
    alert_rule_test:
      - {alertname: FunesConsumerLagging, eval_time: 0m, exp_alerts: []}
      - alertname: FunesConsumerLagging
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, group: billing, topic: orders, severity: warning}
            exp_annotations: {summary: "Group billing is more than 5 minutes behind on topic orders."}

  - name: FunesSlowProduce
    interval: 1m
    input_series:
      - {series: 'funes_request_seconds_bucket{job="funes", instance="a", operation="produce", le="0.1"}', values: 0x30}
      - {series: 'funes_request_seconds_bucket{job="funes", instance="a", operation="produce", le="2.5"}', values: 0+60x30}
      - {series: 'funes_request_seconds_bucket{job="funes", instance="a", operation="produce", le="+Inf"}', values: 0+60x30}
      - {series: 'funes_request_seconds_bucket{job="funes", instance="b", operation="produce", le="0.1"}', values: 0+60x30}
      - {series: 'funes_request_seconds_bucket{job="funes", instance="b", operation="produce", le="2.5"}', values: 0+60x30}
      - {series: 'funes_request_seconds_bucket{job="funes", instance="b", operation="produce", le="+Inf"}', values: 0+60x30}
    alert_rule_test:
      - {alertname: FunesSlowProduce, eval_time: 0m, exp_alerts: []}
      - alertname: FunesSlowProduce
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "The 99th percentile of produce latency on a is above 1 second."}

  - name: FunesRequestsFailing
    interval: 1m
    input_series:
      - {series: 'funes_request_errors_total{job="funes", instance="a", code="UNAVAILABLE"}', values: 0+60x30}
      - {series: 'funes_request_errors_total{job="funes", instance="a", code="NOT_LEADER"}', values: 0+60x30}
    alert_rule_test:
      - {alertname: FunesRequestsFailing, eval_time: 0m, exp_alerts: []}
      - alertname: FunesRequestsFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, code: UNAVAILABLE, severity: warning}
            exp_annotations: {summary: "Requests on a fail with UNAVAILABLE."}

  - name: FunesConnectionsRejected
    interval: 1m
    input_series:
      - {series: 'funes_connections_rejected_total{job="funes", instance="a"}', values: 0+5x30}
      - {series: 'funes_connections_rejected_total{job="funes", instance="b"}', values: 5x30}
    alert_rule_test:
      - {alertname: FunesConnectionsRejected, eval_time: 0m, exp_alerts: []}
      - alertname: FunesConnectionsRejected
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "a rejects connections."}

  - name: FunesQueueBacklog
    interval: 1m
    input_series:
      - {series: 'funes_queue_age_seconds{job="funes", instance="a", queue="jobs"}', values: 400x30}
      - {series: 'funes_queue_ready_records{job="funes", instance="a", queue="jobs"}', values: 5x30}
      - {series: 'funes_queue_age_seconds{job="funes", instance="a", queue="slow"}', values: 400x30}
      - {series: 'funes_queue_ready_records{job="funes", instance="a", queue="slow"}', values: 0x30}
    alert_rule_test:
      - {alertname: FunesQueueBacklog, eval_time: 0m, exp_alerts: []}
      - alertname: FunesQueueBacklog
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, queue: jobs, severity: warning}
            exp_annotations: {summary: "Records have waited in queue jobs for more than 5 minutes."}

  - name: FunesQueueDeadLetters
    interval: 1m
    input_series:
      - {series: 'funes_queue_dead_letters{job="funes", instance="a", queue="jobs"}', values: 1x30}
      - {series: 'funes_queue_dead_letters{job="funes", instance="a", queue="mail"}', values: 0x30}
    alert_rule_test:
      - {alertname: FunesQueueDeadLetters, eval_time: 0m, exp_alerts: []}
      - alertname: FunesQueueDeadLetters
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, queue: jobs, severity: warning}
            exp_annotations: {summary: "Queue jobs has dead letters."}

  - name: FunesQueueLosingRecords
    interval: 1m
    input_series:
      - {series: 'funes_queue_lost_records_total{job="funes", instance="a", queue="jobs"}', values: 0+1x30}
      - {series: 'funes_queue_lost_records_total{job="funes", instance="a", queue="mail"}', values: 7x30}
    alert_rule_test:
      - {alertname: FunesQueueLosingRecords, eval_time: 0m, exp_alerts: []}
      - alertname: FunesQueueLosingRecords
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, queue: jobs, severity: critical}
            exp_annotations: {summary: "Unsettled records of queue jobs were removed from its topic."}

  - name: FunesRoutesStopped
    interval: 1m
    input_series:
      - {series: 'funes_gateway_stopped_routes{job="funes", instance="a"}', values: 0x10 2x10}
    alert_rule_test:
      - {alertname: FunesRoutesStopped, eval_time: 5m, exp_alerts: []}
      - alertname: FunesRoutesStopped
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: funes, severity: critical}
            exp_annotations: {summary: "The authors of 2 routes lack a permission, so publishes fail. Run 'funes route list --stopped'."}

  - name: FunesSessionLarge
    interval: 1m
    input_series:
      - {series: 'funes_sessions_saved_bytes{job="funes", instance="a", virtual_host="/", client_id="camera"}', values: 2147483648x30}
    alert_rule_test:
      - {alertname: FunesSessionLarge, eval_time: 10m, exp_alerts: []}
      - alertname: FunesSessionLarge
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: funes, virtual_host: /, client_id: camera, severity: warning}
            exp_annotations: {summary: "An MQTT session keeps 2GiB. If it is abandoned, run 'funes session delete camera --vhost /'."}

  - name: FunesSessionsLost
    interval: 1m
    input_series:
      - {series: 'funes_sessions_lost_total{job="funes", instance="a", reason="full"}', values: 0+1x30}
      - {series: 'funes_sessions_lost_total{job="funes", instance="a", reason="gap"}', values: 7x30}
    alert_rule_test:
      - {alertname: FunesSessionsLost, eval_time: 0m, exp_alerts: []}
      - alertname: FunesSessionsLost
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, reason: full, severity: warning}
            exp_annotations: {summary: "Sessions of subscribers have ended with unread messages (full)."}

  - name: FunesTransactionOpenTooLong
    interval: 1m
    input_series:
      - {series: 'funes_transactions_oldest_open_seconds{job="funes", instance="a"}', values: 0+60x30}
      - {series: 'funes_transactions_oldest_open_seconds{job="funes", instance="b"}', values: 59x30}
    alert_rule_test:
      - {alertname: FunesTransactionOpenTooLong, eval_time: 2m, exp_alerts: []}
      - alertname: FunesTransactionOpenTooLong
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "A transaction that a coordinates has been open for more than 2 minutes."}

  # The timeouts are 15 minutes on a and an hour on b.
  - name: FunesTransactionNotCompleting
    interval: 1m
    input_series:
      - {series: 'funes_transactions_oldest_open_seconds{job="funes", instance="a"}', values: 0+60x30}
      - {series: 'funes_transactions_overdue_seconds{job="funes", instance="a"}', values: 0x14 0+60x15}
      - {series: 'funes_transactions_oldest_open_seconds{job="funes", instance="b"}', values: 0+60x30}
      - {series: 'funes_transactions_overdue_seconds{job="funes", instance="b"}', values: 0x30}
    alert_rule_test:
      - {alertname: FunesTransactionNotCompleting, eval_time: 16m, exp_alerts: []}
      - alertname: FunesTransactionNotCompleting
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: critical}
            exp_annotations: {summary: "A transaction that a coordinates is incomplete after its timeout."}

  - name: FunesCompactionFailing
    interval: 1m
    input_series:
      - {series: 'funes_compaction_failing_partitions{job="funes", instance="a"}', values: 2x30}
      - {series: 'funes_compaction_failing_partitions{job="funes", instance="b"}', values: 0x15 1x5 0x10}
    alert_rule_test:
      - {alertname: FunesCompactionFailing, eval_time: 10m, exp_alerts: []}
      - alertname: FunesCompactionFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "Compaction keeps failing on a."}

  - name: FunesObjectStoreFailing
    interval: 1m
    input_series:
      - {series: 'funes_tier_upload_failures_total{job="funes", instance="a"}', values: 0+4x30}
      - {series: 'funes_tier_download_failures_total{job="funes", instance="a"}', values: 0x30}
      - {series: 'funes_tier_upload_failures_total{job="funes", instance="b"}', values: 0x10 3x20}
      - {series: 'funes_tier_download_failures_total{job="funes", instance="b"}', values: 0x30}
    alert_rule_test:
      - {alertname: FunesObjectStoreFailing, eval_time: 10m, exp_alerts: []}
      - alertname: FunesObjectStoreFailing
        eval_time: 28m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "Calls of the object store keep failing on a."}

  - name: FunesObjectStoreFailing on an idle node
    interval: 1m
    input_series:
      - {series: 'funes_store_failing{job="funes", instance="a"}', values: 1x30}
      - {series: 'funes_store_failing{job="funes", instance="b"}', values: 1x5 0x25}
    alert_rule_test:
      - {alertname: FunesObjectStoreFailing, eval_time: 3m, exp_alerts: []}
      - alertname: FunesObjectStoreFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "Calls of the object store keep failing on a."}

  - name: FunesTierUnreadable
    interval: 1m
    input_series:
      - {series: 'funes_tier_unreadable_segments{job="funes", instance="a"}', values: 2x10}
      - {series: 'funes_tier_unreadable_segments{job="funes", instance="b"}', values: 1x2 0x8}
    alert_rule_test:
      - {alertname: FunesTierUnreadable, eval_time: 3m, exp_alerts: []}
      - alertname: FunesTierUnreadable
        eval_time: 8m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: critical}
            exp_annotations: {summary: "a cannot read records from the object store."}

  - name: FunesTierSweepFailing
    interval: 1m
    input_series:
      - {series: 'funes_tier_sweep_failures_total{job="funes", instance="a"}', values: 0x9 1x9 2x9 3x9 4x9 5x9 6x9 7x9}
      - {series: 'funes_tier_sweep_failures_total{job="funes", instance="b"}', values: 0x9 1x69}
    alert_rule_test:
      - {alertname: FunesTierSweepFailing, eval_time: 3m, exp_alerts: []}
      - alertname: FunesTierSweepFailing
        eval_time: 75m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "a cannot delete old objects from the object store."}

  - name: FunesCompactionBehind
    interval: 1m
    input_series:
      - {series: 'funes_compaction_running{job="funes", instance="a"}', values: 1x60}
      - {series: 'funes_compaction_running{job="funes", instance="b"}', values: 1x10 0x10 1x10 0x10 1x20}
    alert_rule_test:
      - {alertname: FunesCompactionBehind, eval_time: 20m, exp_alerts: []}
      - alertname: FunesCompactionBehind
        eval_time: 45m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "Compaction on a runs more than 90% of the time."}

  - name: FunesBackupFailed
    interval: 1m
    input_series:
      - {series: 'funes_backup_failures_total{job="funes", instance="a"}', values: 0x10 1x20}
      - {series: 'funes_backup_failures_total{job="funes", instance="b"}', values: 1x30}
    alert_rule_test:
      - {alertname: FunesBackupFailed, eval_time: 0m, exp_alerts: []}
      - alertname: FunesBackupFailed
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "A backup that a coordinated has failed."}

  - name: FunesBackupOld and FunesBackupMissing
    interval: 1m
    input_series:
      - {series: 'funes_backup_last_success_timestamp_seconds{job="funes", instance="a"}', values: 0 60x10 0x2300}
      - {series: 'funes_backup_last_success_timestamp_seconds{job="without", instance="b"}', values: 0x2300}
      - {series: 'funes_backup_store_configured{job="without", instance="b"}', values: 0x2300}
      - {series: 'funes_backup_last_success_timestamp_seconds{job="never", instance="c"}', values: 0x2300}
      - {series: 'funes_backup_store_configured{job="never", instance="c"}', values: 1x2300}
      - {series: 'funes_backup_last_success_timestamp_seconds{job="recent", instance="d"}', values: 0x1000 60000x100 0x1200}
      - {series: 'funes_backup_store_configured{job="recent", instance="d"}', values: 1x2300}
      - {series: 'funes_backup_store_configured{job="new", instance="e"}', values: 0x1000 1x1300}
      - {series: 'funes_backup_store_configured{job="removed", instance="f"}', values: 1x1000 0x1300}
    alert_rule_test:
      - {alertname: FunesBackupOld, eval_time: 35h, exp_alerts: []}
      - alertname: FunesBackupOld
        eval_time: 37h
        exp_alerts:
          - exp_labels: {job: funes, severity: warning}
            exp_annotations: {summary: "The newest backup of funes is older than 36 hours."}
      - {alertname: FunesBackupMissing, eval_time: 35h, exp_alerts: []}
      - alertname: FunesBackupMissing
        eval_time: 37h
        exp_alerts:
          - exp_labels: {job: never, severity: warning}
            exp_annotations: {summary: "The cluster never has an object store, but no recent backup."}

  - name: FunesMirrorStopped
    interval: 1m
    input_series:
      - {series: 'funes_mirror_stopped_partitions{job="funes", instance="a", topic="orders"}', values: 1x30}
      - {series: 'funes_mirror_stopped_partitions{job="funes", instance="b", topic="orders"}', values: 1x30}
      - {series: 'funes_mirror_stopped_partitions{job="funes", instance="a", topic="clicks"}', values: 0x22 1x7}
    alert_rule_test:
      - {alertname: FunesMirrorStopped, eval_time: 4m, exp_alerts: []}
      - alertname: FunesMirrorStopped
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, topic: orders, severity: critical}
            exp_annotations: {summary: "The mirror orders has partitions that cannot be copied."}

  - name: FunesMirrorNotReporting
    interval: 1m
    input_series:
      - {series: 'funes_mirror_report_age_seconds{job="funes", instance="a", topic="orders"}', values: 0+60x30}
      - {series: 'funes_mirror_report_age_seconds{job="funes", instance="b", topic="orders"}', values: 0+60x30}
      - {series: 'funes_mirror_report_age_seconds{job="funes", instance="a", topic="clicks"}', values: 5x30}
      - {series: 'funes_mirror_report_age_seconds{job="funes", instance="b", topic="clicks"}', values: 0+60x30}
    alert_rule_test:
      - {alertname: FunesMirrorNotReporting, eval_time: 4m, exp_alerts: []}
      - alertname: FunesMirrorNotReporting
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, topic: orders, severity: warning}
            exp_annotations: {summary: "No copier reports on the mirror orders."}

  - name: FunesOpenFilesNearLimit
    interval: 1m
    input_series:
      - {series: 'funes_process_files_open_files{job="funes", instance="a"}', values: 950x30}
      - {series: 'funes_process_files_open_files{job="funes", instance="b"}', values: 800x30}
      - {series: 'funes_process_files_max_files{job="funes", instance="a"}', values: 1000x30}
      - {series: 'funes_process_files_max_files{job="funes", instance="b"}', values: 1000x30}
    alert_rule_test:
      - {alertname: FunesOpenFilesNearLimit, eval_time: 0m, exp_alerts: []}
      - alertname: FunesOpenFilesNearLimit
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "a uses more than 90% of its open file limit."}

  - name: FunesCapacityNearLimit
    interval: 1m
    input_series:
      - {series: 'funes_capacity_used{job="funes", instance="a", limit="queues"}', values: 16000x30}
      - {series: 'funes_capacity_limit{job="funes", instance="a", limit="queues"}', values: 20000x30}
      - {series: 'funes_capacity_used{job="funes", instance="a", limit="users"}', values: 7999x30}
      - {series: 'funes_capacity_limit{job="funes", instance="a", limit="users"}', values: 10000x30}
    alert_rule_test:
      - {alertname: FunesCapacityNearLimit, eval_time: 0m, exp_alerts: []}
      - alertname: FunesCapacityNearLimit
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, limit: queues, severity: warning}
            exp_annotations: {summary: "funes uses at least 80% of its limit on queues."}

  - name: FunesLongGarbageCollection
    interval: 1m
    input_series:
      - {series: 'funes_jvm_gc_pause_seconds_sum{job="funes", instance="a"}', values: 0+12x30}
      - {series: 'funes_jvm_gc_pause_seconds_sum{job="funes", instance="b"}', values: 0+1x30}
    alert_rule_test:
      - {alertname: FunesLongGarbageCollection, eval_time: 0m, exp_alerts: []}
      - alertname: FunesLongGarbageCollection
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "a spends more than 10% of its time in garbage collection pauses."}

  - name: FunesCertificateExpiring
    interval: 1m
    input_series:
      - {series: 'funes_certificate_expiry_timestamp_seconds{job="funes", instance="a", certificate="server"}', values: 86400x30}
      - {series: 'funes_certificate_expiry_timestamp_seconds{job="funes", instance="b", certificate="node"}', values: 8640000x30}
    alert_rule_test:
      - {alertname: FunesCertificateExpiring, eval_time: 0m, exp_alerts: []}
      - alertname: FunesCertificateExpiring
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, certificate: server, severity: warning}
            exp_annotations: {summary: "The server certificate of a expires within 14 days."}

  - name: FunesTokenKeysFailing
    interval: 1m
    input_series:
      - {series: 'funes_token_keys_failing{job="funes", instance="a"}', values: 1x30}
      - {series: 'funes_token_keys_failing{job="funes", instance="b"}', values: 1x5 0x25}
    alert_rule_test:
      - {alertname: FunesTokenKeysFailing, eval_time: 5m, exp_alerts: []}
      - alertname: FunesTokenKeysFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: funes, instance: a, severity: warning}
            exp_annotations: {summary: "a cannot refresh its token keys."}
