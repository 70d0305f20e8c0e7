# Alert rules for Funes. docs/operations/alerts.md explains each alert.
# Give each cluster its own job, with a name that starts with "funes".
groups:
  - name: funes-availability
    rules:
      - alert: FunesNodeDown
        expr: up{job=~"funes.*"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
      - alert: FunesNodeNotReady
        expr: funes_ready == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not ready. Its /readyz gives the reasons."
      - alert: FunesRaftGroupLeaderless
        expr: min by (job, raft_group) (funes_raft_leaderless) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Raft group {{ $labels.raft_group }} has no leader."
      - alert: FunesFrequentElections
        expr: max by (job, raft_group) (increase(funes_raft_elections_total[15m])) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Raft group {{ $labels.raft_group }} had more than 10 elections in 15 minutes."
      - alert: FunesReplicaStalled
        expr: funes_raft_stalled == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Raft group {{ $labels.raft_group }} is stalled on {{ $labels.instance }}."
      - alert: FunesNodeSlow
        expr: funes_node_slow == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is much slower than its peers; the cause is {{ $labels.cause }}."
      - alert: FunesPathBroken
        expr: funes_path_broken == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.from_node }} cannot reach node {{ $labels.to_node }} on {{ $labels.port_name }} {{ $labels.port }}."
      - alert: FunesClockWrong
        expr: abs(funes_clock_offset_seconds) > 2
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from cluster time by {{ $value | humanizeDuration }}."
      - alert: FunesClocksDisagree
        expr: funes_clock_agreed == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} finds no majority of clocks that agree."
      # It fires at once, because the hold is all the time that there is to correct the clocks.
      - alert: FunesClocksJumped
        expr: max by (job) (funes_clock_hold_seconds) > 60
        labels: {severity: critical}
        annotations:
          summary: "Most clocks have jumped. Data expires by the new time in {{ $value | humanizeDuration }}."
      - alert: FunesFollowerUnreachable
        expr: max by (job, follower) (funes_follower_unreachable) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.follower }} does not respond to a leader."
      - alert: FunesFollowerLagging
        expr: max by (job, follower) (funes_follower_lag_seconds) > 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.follower }} is more than 30 seconds behind a leader."

  - name: funes-storage
    rules:
      - alert: FunesDiskFull
        expr: funes_disk_short == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has reached its disk reserve, and appends are rejected."
      - alert: FunesDiskFillingUp
        expr: >-
          predict_linear(funes_disk_free_bytes[1h], 6 * 3600) < funes_disk_reserve_bytes
          and funes_disk_free_bytes / funes_disk_size_bytes < 0.25
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will reach its disk reserve within 6 hours."
      - alert: FunesAbandonedMessages
        expr: >-
          topk by (job) (5, sum by (job, kind, queue, topic) (funes_abandoned_bytes))
          and on (job)
          sum by (job) (funes_abandoned_bytes) > min by (job) (funes_disk_free_bytes - funes_disk_reserve_bytes) / 10
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Waiting messages ({{ $labels.kind }}) take {{ $value | humanize1024 }}B: queue {{ $labels.queue }}, topic {{ $labels.topic }}."
          description: >-
            If they are not needed, run
            {{- if eq $labels.kind "backlog" }} 'funes queue delete {{ $labels.queue }}'.
            {{- else if eq $labels.kind "dead-letters" }} 'funes queue redrive {{ $labels.queue }} --discard'.
            {{- else }} the command that 'funes doctor' prints.
            {{- end }}
      - alert: FunesSlowFsync
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(funes_fsync_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The 99th percentile of fsync on {{ $labels.instance }} is above 250 ms."
      - alert: FunesCheckpointOverdue
        expr: funes_checkpoint_age_seconds > 3600 and funes_checkpoint_pending_entries > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Raft group {{ $labels.raft_group }} on {{ $labels.instance }} has written no checkpoint for an hour."
      - alert: FunesCorruptionFound
        expr: increase(funes_scrub_corrupt_batches_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} found corrupt batches. Check its disk."
      - alert: FunesCorruptionNotRepaired
        expr: funes_scrub_corrupt_segments > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot repair a corrupt segment."

  - name: funes-clients
    rules:
      - alert: FunesConsumerLagging
        expr: max by (job, group, topic) (funes_group_lag_seconds) > 300
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is more than 5 minutes behind on topic {{ $labels.topic }}."
      - alert: FunesSlowProduce
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(funes_request_seconds_bucket{operation="produce"}[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The 99th percentile of produce latency on {{ $labels.instance }} is above 1 second."
      - alert: FunesRequestsFailing
        expr: sum by (job, instance, code) (rate(funes_request_errors_total{code=~"INTERNAL|UNAVAILABLE|UNKNOWN_OUTCOME"}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Requests on {{ $labels.instance }} fail with {{ $labels.code }}."
      - alert: FunesConnectionsRejected
        expr: rate(funes_connections_rejected_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejects connections."

  - name: funes-queues
    rules:
      - alert: FunesQueueBacklog
        expr: max by (job, queue) (funes_queue_age_seconds) > 300 and sum by (job, queue) (funes_queue_ready_records) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Records have waited in queue {{ $labels.queue }} for more than 5 minutes."
      - alert: FunesQueueDeadLetters
        expr: sum by (job, queue) (funes_queue_dead_letters) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.queue }} has dead letters."
      - alert: FunesRoutesStopped
        expr: max by (job) (funes_gateway_stopped_routes) > 0
        labels: {severity: critical}
        annotations:
          summary: "The authors of {{ $value }} routes lack a permission, so publishes fail. Run 'funes route list --stopped'."
      - alert: FunesQueueLosingRecords
        expr: sum by (job, queue) (increase(funes_queue_lost_records_total[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "Unsettled records of queue {{ $labels.queue }} were removed from its topic."
      - alert: FunesSessionLarge
        expr: max by (job, virtual_host, client_id) (funes_sessions_saved_bytes) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "An MQTT session keeps {{ $value | humanize1024 }}B. If it is abandoned, run 'funes session delete {{ $labels.client_id }} --vhost {{ $labels.virtual_host }}'."
      - alert: FunesSessionsLost
        expr: sum by (job, reason) (increase(funes_sessions_lost_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Sessions of subscribers have ended with unread messages ({{ $labels.reason }})."

  - name: funes-transactions-and-compaction
    rules:
      - alert: FunesTransactionOpenTooLong
        expr: funes_transactions_oldest_open_seconds > 120
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A transaction that {{ $labels.instance }} coordinates has been open for more than 2 minutes."
      - alert: FunesTransactionNotCompleting
        expr: funes_transactions_overdue_seconds > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A transaction that {{ $labels.instance }} coordinates is incomplete after its timeout."
      - alert: FunesCompactionFailing
        expr: funes_compaction_failing_partitions > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Compaction keeps failing on {{ $labels.instance }}."
      # Dirty bytes alone show no backlog: a partition stays dirty until it reaches its ratio.
      - alert: FunesCompactionBehind
        expr: avg_over_time(funes_compaction_running[30m]) > 0.9
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Compaction on {{ $labels.instance }} runs more than 90% of the time."

  - name: funes-tiered-storage
    rules:
      - alert: FunesObjectStoreFailing
        expr: >-
          rate(funes_tier_upload_failures_total[5m]) + rate(funes_tier_download_failures_total[5m]) > 0
          or funes_store_failing == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Calls of the object store keep failing on {{ $labels.instance }}."
      - alert: FunesTierUnreadable
        expr: funes_tier_unreadable_segments > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot read records from the object store."
      # The range must exceed tier-delete-delay-millis, which is the time between attempts.
      - alert: FunesTierSweepFailing
        expr: increase(funes_tier_sweep_failures_total[30m]) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot delete old objects from the object store."

  - name: funes-backups
    rules:
      - alert: FunesBackupFailed
        expr: increase(funes_backup_failures_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A backup that {{ $labels.instance }} coordinated has failed."
      # The range bridges restarts, after which the gauge is 0. The limit suits daily backups.
      - alert: FunesBackupOld
        expr: time() - (max by (job) (max_over_time(funes_backup_last_success_timestamp_seconds[14d])) > 0) > 36 * 3600
        labels: {severity: warning}
        annotations:
          summary: "The newest backup of {{ $labels.job }} is older than 36 hours."
      - alert: FunesBackupMissing
        expr: >-
          max by (job) (max_over_time(funes_backup_store_configured[1h])) > 0
          and max by (job) (max_over_time(funes_backup_store_configured[1d] offset 36h)) > 0
          unless max by (job) (max_over_time(funes_backup_last_success_timestamp_seconds[14d])) > 0
        labels: {severity: warning}
        annotations:
          summary: "The cluster {{ $labels.job }} has an object store, but no recent backup."

  - name: funes-mirrors
    rules:
      - alert: FunesMirrorStopped
        expr: max by (job, topic) (funes_mirror_stopped_partitions) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The mirror {{ $labels.topic }} has partitions that cannot be copied."
      # The minimum ignores a node that is cut off, and so has an old report.
      - alert: FunesMirrorNotReporting
        expr: min by (job, topic) (funes_mirror_report_age_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "No copier reports on the mirror {{ $labels.topic }}."

  - name: funes-process
    rules:
      - alert: FunesOpenFilesNearLimit
        expr: funes_process_files_open_files / funes_process_files_max_files > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses more than 90% of its open file limit."
      - alert: FunesCapacityNearLimit
        expr: max by (job, limit) (funes_capacity_used / funes_capacity_limit) >= 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} uses at least 80% of its limit on {{ $labels.limit }}."
      - alert: FunesLongGarbageCollection
        expr: sum by (job, instance) (rate(funes_jvm_gc_pause_seconds_sum[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} spends more than 10% of its time in garbage collection pauses."
      - alert: FunesCertificateExpiring
        expr: funes_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires within 14 days."
      - alert: FunesTokenKeysFailing
        expr: funes_token_keys_failing == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot refresh its token keys."
