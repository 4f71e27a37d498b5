# When the alerts of the package come, for `promtool test rules`.
rule_files: [../../../packaging/prometheus/tidings.rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: tidings_ready{instance="a", reason="storage_full"}
        values: "0x20"
      - series: tidings_ready{instance="b"}
        values: "1x20"
      - series: tidings_http_requests_total{instance="a", method="POST", route="/topics/{topic}", status="201"}
        values: "0+90x20"
      - series: tidings_http_requests_total{instance="a", method="POST", route="/topics/{topic}", status="403"}
        values: "0+10x20"
      - series: tidings_http_requests_total{instance="b", method="POST", route="/topics/{topic}", status="201"}
        values: "0+100x20"
      - series: tidings_publish_store_seconds_bucket{instance="a", le="0.1"}
        values: "0+90x20"
      - series: tidings_publish_store_seconds_bucket{instance="a", le="0.25"}
        values: "0+100x20"
      - series: tidings_publish_store_seconds_bucket{instance="a", le="+Inf"}
        values: "0+100x20"
      - series: tidings_auth_key_fetches_failed_total{instance="a"}
        values: "0+12x20"
      - series: tidings_auth_key_fetches_failed_total{instance="b"}
        values: "0 5x20"
      - series: tidings_cluster_alarms_total{instance="a", kind="late_tail"}
        values: "_x15 1x5"
    alert_rule_test:
      - eval_time: 18m
        alertname: TidingsNotReady
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, reason: storage_full}
            exp_annotations: {summary: "a takes no work: storage_full"}
      - eval_time: 18m
        alertname: TidingsPublishesRefused
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a refuses 10% of what is posted: its log says why"}
      - eval_time: 18m
        alertname: TidingsSlowCommits
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "the disk of a is slow: one event in a hundred takes 235ms"}
      - eval_time: 18m
        alertname: TidingsKeysNotRenewed
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a gets no keys from an identity provider: who comes with a new one cannot sign in"}
      - eval_time: 18m
        alertname: TidingsClusterAlarm
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, kind: late_tail}
            exp_annotations: {summary: "a has an alarm: late_tail"}
      - eval_time: 14m
        alertname: TidingsClusterAlarm
        exp_alerts: []
