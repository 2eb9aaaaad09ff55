# Tests the alerts with synthetic samples: `promtool test rules docs/monitoring/alerts-test.yml`.
rule_files:
  - alerts.yml
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: corro_build_info{instance="a", job="v", version="1"}
        values: 1x60
      - series: corro_build_info{instance="b", job="v", version="1"}
        values: 1x60
      - series: corro_gossip_members{instance="a", job="v"}
        values: 1x60
      - series: corro_gossip_members{instance="b", job="v"}
        values: 0x60
      - series: verdigris_healthy{instance="a", job="v"}
        values: 1x10 0x50
      - series: verdigris_disk_free_bytes{instance="a", job="v"}
        values: 3000000000x60
      - series: verdigris_disk_nearly_full{instance="a", job="v"}
        values: 0x10 1x50
      - series: verdigris_disk_free_bytes{instance="b", job="v"}
        values: 60000000000x60
      - series: verdigris_disk_nearly_full{instance="b", job="v"}
        values: 0x60
      - series: verdigris_backup_failing{instance="b", job="v"}
        values: 0x10 1x5 0x5 1x100
      - series: verdigris_templates_failing{instance="b", job="v"}
        values: 0x10 2x50
      - series: verdigris_lag_seconds{instance="a", job="v"}
        values: 0+60x60
      - series: corro_agent_changes_commit_lag_seconds_bucket{instance="a", job="v", le="1"}
        values: 0x60
      - series: corro_agent_changes_commit_lag_seconds_bucket{instance="a", job="v", le="10"}
        values: 0+100x60
      - series: corro_agent_changes_commit_lag_seconds_bucket{instance="a", job="v", le="+Inf"}
        values: 0+100x60
      - series: corro_agent_changes_dropped{instance="a", job="v"}
        values: 0+1x60
      - series: verdigris_wal_long_readers{instance="a", job="v"}
        values: 1x60
      - series: corro_db_wal_size{instance="a", job="v"}
        values: 2000000000x60
      - series: verdigris_gossip_pauses_total{instance="a", job="v"}
        values: 0+1x60
      - series: process_files_open_files{instance="a", job="v"}
        values: 900x60
      - series: process_files_max_files{instance="a", job="v"}
        values: 1000x60
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="VerdigrisAlone", instance="b"}'
            value: 1
          - labels: '{alertname="VerdigrisFilesRunOut", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisStandsStill", instance="a"}'
            value: 1
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - labels: '{alertname="VerdigrisAlone", instance="b"}'
            value: 1
          - labels: '{alertname="VerdigrisBehind", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisCannotWrite", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisChangesDropped", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisDiskNearlyFull", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisFilesRunOut", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisLogHindered", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisReplicationSlow", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisStandsStill", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisTemplateFails", instance="b"}'
            value: 1
      - expr: count by (instance) (ALERTS{alertname="VerdigrisBackupFails", alertstate="firing"})
        eval_time: 75m
        exp_samples: []
      - expr: count by (instance) (ALERTS{alertname="VerdigrisBackupFails", alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - labels: '{instance="b"}'
            value: 1
  - interval: 1m
    input_series:
      - series: verdigris_problem{instance="a", job="v", code="corrupt_database"}
        values: 0x10 1x30
      - series: verdigris_problem{instance="a", job="v", code="divergence"}
        values: 0x10 1x30
      - series: verdigris_problem{instance="a", job="v", code="writer_stalled"}
        values: 0x10 1x30
      - series: verdigris_problem{instance="a", job="v", code="event_loop_stalled"}
        values: 0x10 1x30
      - series: verdigris_problem{instance="a", job="v", code="duplicate_actor"}
        values: 0x10 1x30
      - series: verdigris_problem{instance="a", job="v", code="parked_versions"}
        values: 0x10 1x30
      - series: verdigris_problem{instance="a", job="v", code="not_caught_up"}
        values: 0x10 1x30
      - series: verdigris_problem{instance="a", job="v", code="isolated"}
        values: 0x10 1x30
      - series: verdigris_problem{instance="a", job="v", code="component_failing"}
        values: 0x10 1x30
      - series: verdigris_problem{instance="b", job="v", code="not_caught_up"}
        values: 1x3 0x37
      - series: verdigris_gossip_members_missing{instance="a", job="v"}
        values: 0x10 1x30
      - series: corro_build_info{instance="b", job="v", version="1"}
        values: 1x10 stale
      - series: up{instance="b", job="v"}
        values: 1x10 0x30
      - series: up{instance="never-started", job="verdigris"}
        values: _x11 0x29
      - series: up{instance="c", job="unrelated"}
        values: 0x40
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - labels: '{alertname="VerdigrisCorruptDatabase", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisDiverged", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisWriterStalled", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisEventLoopStalled", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisDuplicateActor", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisParkedVersions", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisNotCaughtUp", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisIsolated", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisOtherProblem", instance="a"}'
            value: 1
          - labels: '{alertname="VerdigrisMemberMissing"}'
            value: 1
          - labels: '{alertname="VerdigrisNodeDown", instance="b"}'
            value: 1
          - labels: '{alertname="VerdigrisNodeDown", instance="never-started"}'
            value: 1
  - interval: 1m
    input_series:
      # Node a fails every ten minutes. Node b succeeds after three failures.
      - series: verdigris_pki_renewals_failed_total{instance="a", job="v"}
        values: 0+0.1x400
      - series: verdigris_pki_renewals_failed_total{instance="b", job="v"}
        values: 0+0.1x30 3x370
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5h
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 6h30m
        exp_samples:
          - labels: '{alertname="VerdigrisRenewalFails", instance="a"}'
            value: 1
  - interval: 1m
    input_series:
      - series: verdigris_problem{code="no_signer", instance="a", job="v"}
        values: 0x10 1x20
      - series: verdigris_pki_certificate_remaining_seconds{instance="a", job="v"}
        values: 432000x30
      - series: verdigris_pki_certificate_remaining_seconds{instance="b", job="v"}
        values: 60x30
    alert_rule_test:
      - alertname: VerdigrisNoSigner
        eval_time: 10m
      - alertname: VerdigrisOtherProblem
        eval_time: 20m
      - alertname: VerdigrisNoSigner
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, job: v }
            exp_annotations:
              summary: Nodes reach no signer, and the first certificate expires in 5d 0h 0m 0s
              description: "Hosts cannot join, and certificates are not renewed. Start a signer, or run `verdigris ca add-signer --ca-key FILE` on any node."
  - interval: 1m
    input_series:
      - series: verdigris_recently_discarded_writes{instance="a", job="v"}
        values: 0x10 3x60 0x30
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="VerdigrisWritesDiscarded", instance="a"}'
            value: 1
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples: []
