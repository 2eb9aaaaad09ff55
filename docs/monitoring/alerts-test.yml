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
