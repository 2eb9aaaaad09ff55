# Alert rules for Prometheus. Add this file to `rule_files`. docs/reference/metrics.md describes the metrics.
groups:
  - name: verdigris
    rules:
      - alert: VerdigrisNodeDown
        expr: up == 0 and on (instance, job) (up{job="verdigris"} or max_over_time(corro_build_info[1d]))
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: "The process or its host is down or unreachable. Check `systemctl status verdigris` and the node's log."

      - alert: VerdigrisMemberMissing
        expr: max by (job) (verdigris_gossip_members_missing) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} members of the cluster are down"
          description: "`verdigris members --problems` lists them. Start them, or run `verdigris node remove` for those that are gone for good."

      - alert: VerdigrisCorruptDatabase
        expr: verdigris_problem{code="corrupt_database"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has a corrupt database"
          description: "Rebuild the node from its peers or a backup, and check its disk."

      - alert: VerdigrisDiverged
        expr: verdigris_problem{code="divergence"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has rows that differ from those of its peers"
          description: "`verdigris cluster verify` lists the rows, and `--repair` repairs them."

      - alert: VerdigrisWriterStalled
        expr: verdigris_problem{code="writer_stalled"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has a stalled database writer"
          description: "Writes are waiting. Look for a long migration or vacuum, or a hanging disk."

      - alert: VerdigrisEventLoopStalled
        expr: verdigris_problem{code="event_loop_stalled"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has a stalled event loop"
          description: "The node does not replicate. Save a thread dump and restart it."

      - alert: VerdigrisDuplicateActor
        expr: verdigris_problem{code="duplicate_actor"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} shares its actor ID with another node"
          description: "A disk was cloned or restored. `verdigris doctor` shows the details."

      - alert: VerdigrisParkedVersions
        expr: verdigris_problem{code="parked_versions"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot apply some remote transactions"
          description: "Its clients do not see them. `verdigris doctor` shows the cause."

      - alert: VerdigrisNotCaughtUp
        expr: verdigris_problem{code="not_caught_up"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not caught up since it started"
          description: "Its data may be incomplete. `verdigris status` shows the progress."

      - alert: VerdigrisIsolated
        expr: verdigris_problem{code="isolated"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is cut off from its cluster"
          description: "Its writes do not replicate. `verdigris doctor` lists the unreachable peers."

      - alert: VerdigrisOtherProblem
        expr: verdigris_problem{code!~"corrupt_database|divergence|writer_stalled|event_loop_stalled|duplicate_actor|parked_versions|not_caught_up|isolated|disk_failing|disk_nearly_full|template_failing|no_signer"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports the problem {{ $labels.code }}"
          description: "`verdigris doctor` shows the cause and the remedy."

      - alert: VerdigrisCannotWrite
        expr: verdigris_healthy == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot write to its disk"
          description: "The node rejects writes until the disk recovers. Check for a full or failing disk with `verdigris doctor`."

      - alert: VerdigrisDiskNearlyFull
        expr: verdigris_disk_free_bytes and verdigris_disk_nearly_full == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B free on its database disk"
          description: "Writes fail when the disk is full. Free some space or enlarge the disk. No restart is needed."

      - alert: VerdigrisNoSigner
        expr: min by (job) (verdigris_pki_certificate_remaining_seconds and on (instance, job) verdigris_problem{code="no_signer"} == 1)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Nodes reach no signer, and the first certificate expires in {{ $value | humanizeDuration }}"
          description: "Hosts cannot join, and certificates are not renewed. Start a signer, or run `verdigris ca add-signer --ca-key FILE` on any node."

      - alert: VerdigrisRenewalFails
        expr: increase(verdigris_pki_renewals_failed_total[30m]) > 0
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot renew its certificate"
          description: "Check that a signer is running and reachable over TCP. The node's log gives the cause and the expiry date."

      - alert: VerdigrisBackupFails
        expr: verdigris_backup_failing == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "Scheduled backups of {{ $labels.instance }} are failing"
          description: "The node retries automatically. `verdigris doctor` shows the cause and the time of the last successful backup."

      - alert: VerdigrisTemplateFails
        expr: verdigris_templates_failing > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} templates are failing on {{ $labels.instance }}"
          description: "Their files or proxies are out of date. `verdigris template status` shows the errors."

      - alert: VerdigrisAlone
        expr: corro_gossip_members == 0 and on () count(corro_build_info) > 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no reachable peers"
          description: "Its writes are not replicating. Check its network and certificates. `verdigris doctor` lists the unreachable peers and the cause."

      - alert: VerdigrisBehind
        expr: verdigris_lag_seconds > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has been missing changes for {{ $value | humanizeDuration }}"
          description: "Its clients read stale data. `verdigris status` shows how much is missing."

      - alert: VerdigrisReplicationSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(corro_agent_changes_commit_lag_seconds_bucket[5m]))) > 5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Changes take {{ $value | humanizeDuration }} to reach {{ $labels.instance }}"
          description: "This is the 99th percentile. The node or its network is overloaded, or clocks differ."

      - alert: VerdigrisChangesDropped
        expr: rate(corro_agent_changes_dropped[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is dropping changes from its peers"
          description: "Changes arrive faster than the node can apply them. Sync fetches them later, so nothing is lost, but the node falls behind."

      - alert: VerdigrisLogHindered
        expr: verdigris_wal_long_readers > 0 and corro_db_wal_size > 1e9
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A long query is making the write-ahead log of {{ $labels.instance }} grow"
          description: "The log uses disk space until the query finishes or is canceled. The node logs the query."

      - alert: VerdigrisStandsStill
        expr: increase(verdigris_gossip_pauses_total[30m]) > 3
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} paused {{ $value | humanize }} times in 30 minutes"
          description: "Peers may declare it down during a pause. The host may be swapping or short of CPU."

      - alert: VerdigrisFilesRunOut
        expr: process_files_open_files / process_files_max_files > 0.8 and on (instance, job) corro_build_info
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptor limit"
          description: "At the limit, the node rejects new connections. Raise the service's `LimitNOFILE` or `ulimit -n`."

      - alert: VerdigrisWritesDiscarded
        expr: verdigris_recently_discarded_writes > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} recorded {{ $value | humanize }} discarded writes in the last hour"
          description: "Two nodes wrote the same rows concurrently. Without a partition, a client probably alternates between nodes: keep it on one node, or use position tokens. `verdigris db conflicts` lists the values."

      - alert: VerdigrisVersionsDiffer
        expr: count(count by (version) (corro_build_info)) > 1
        for: 1d
        labels:
          severity: info
        annotations:
          summary: "The cluster has run {{ $value }} different versions for a day"
          description: "A rolling upgrade may be incomplete."
