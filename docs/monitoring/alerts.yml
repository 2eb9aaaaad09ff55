# Alerts for Prometheus. Name this file in `rule_files`; `docs/reference/metrics.md` says what each metric is.
groups:
  - name: verdigris
    rules:
      - alert: VerdigrisCannotWrite
        expr: verdigris_healthy == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot write to its disk"
          description: "The node refuses writes until the disk takes them again. Look for a full or failing disk; `verdigris doctor` on its host says more."

      - alert: VerdigrisDiskNearlyFull
        expr: verdigris_disk_free_bytes and verdigris_disk_nearly_full == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B left on the disk of its database"
          description: "Writes fail when it is full. Free some room or enlarge the disk; the node goes on by itself."

      - alert: VerdigrisBackupFails
        expr: verdigris_backup_failing == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot back itself up"
          description: "It is tried again by itself. `verdigris doctor` on its host says why it fails and when the latest backup was made."

      - alert: VerdigrisTemplateFails
        expr: verdigris_templates_failing > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} files of {{ $labels.instance }} are not kept from their templates"
          description: "Programs that read them go on with old rows. `verdigris template status` on its host says what is wrong."

      - alert: VerdigrisAlone
        expr: corro_gossip_members == 0 and on () count(corro_build_info) > 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} sees no other node"
          description: "It takes writes that nobody else gets. Look at its network and certificates; `verdigris doctor` on its host says who cannot be reached and why."

      - alert: VerdigrisBehind
        expr: verdigris_lag_seconds > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has been without some changes for {{ $value | humanizeDuration }}"
          description: "Its clients read old rows. `verdigris cluster lag` says whose changes are missing."

      - alert: VerdigrisReplicationSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(corro_agent_changes_commit_lag_seconds_bucket[5m]))) > 5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Changes take {{ $value | humanizeDuration }} to reach {{ $labels.instance }}"
          description: "One of a hundred changes takes longer than that. The node or its network has too much to do, or clocks differ."

      - alert: VerdigrisChangesDropped
        expr: rate(corro_agent_changes_dropped[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} drops changes of other nodes"
          description: "It gets more than it can write. Nothing is lost, as syncs bring it later, but the node falls behind."

      - alert: VerdigrisLogHindered
        expr: verdigris_wal_long_readers > 0 and corro_db_wal_size > 1e9
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A long query makes the write-ahead log of {{ $labels.instance }} grow"
          description: "It takes disk until the query ends or is ended. The node's log names it."

      - alert: VerdigrisStandsStill
        expr: increase(verdigris_gossip_pauses_total[30m]) > 3
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} stood still {{ $value | humanize }} times within half an hour"
          description: "Other nodes take it for down meanwhile. The host may be swapping or have too few processors."

      - alert: VerdigrisFilesRunOut
        expr: process_files_open_files / process_files_max_files > 0.8 and on (instance, job) corro_build_info
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of the files open that it may"
          description: "At the limit clients are refused. Raise `LimitNOFILE` of the service or `ulimit -n`."

      - alert: VerdigrisVersionsDiffer
        expr: count(count by (version) (corro_build_info)) > 1
        for: 1d
        labels:
          severity: info
        annotations:
          summary: "Nodes have run {{ $value }} versions side by side for a day"
          description: "An update may have stopped half way."
