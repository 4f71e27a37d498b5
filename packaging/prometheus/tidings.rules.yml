# Alerts for Tidings. The job that asks for the metrics has to be called `tidings`. What to do: docs/operations.md.
groups:
  - name: tidings
    rules:
      - alert: TidingsDown
        expr: up{job="tidings"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
      - alert: TidingsNotReady
        expr: tidings_ready == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} takes no work: {{ $labels.reason }}"
      - alert: TidingsDiskNearlyFull
        expr: predict_linear(tidings_store_free_bytes[6h], 86400) < 1e9
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.instance }} will be full within a day: publishes are refused then"
      - alert: TidingsStoreDamaged
        expr: tidings_store_damaged == 1
        labels: {severity: critical}
        annotations:
          summary: "the disk of {{ $labels.instance }} has changed what was written"
      - alert: TidingsClockAhead
        expr: tidings_store_clock_ahead == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the clock of {{ $labels.instance }} has jumped: nothing is deleted for its age"
      - alert: TidingsPublishesRefused
        expr: |
          sum by (instance) (rate(tidings_http_requests_total{method="POST", status=~"[45].."}[5m]))
            / sum by (instance) (rate(tidings_http_requests_total{method="POST"}[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanizePercentage }} of what is posted: its log says why"
      - alert: TidingsSlowCommits
        expr: |
          histogram_quantile(0.99, sum by (instance, le) (rate(tidings_publish_store_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.instance }} is slow: one event in a hundred takes {{ $value | humanizeDuration }}"
      - alert: TidingsSlowDelivery
        expr: |
          histogram_quantile(0.99, sum by (instance, le) (rate(tidings_delivery_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "live events of {{ $labels.instance }} are late: one in a hundred by {{ $value | humanizeDuration }}"
      - alert: TidingsConnectionsRefused
        expr: increase(tidings_connections_refused_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has as many connections as it may"
      - alert: TidingsReloadFailed
        expr: increase(tidings_reloads_failed_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has refused a configuration and goes on with the old one"
      - alert: TidingsKeysNotRenewed
        expr: increase(tidings_auth_key_fetches_failed_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} gets no keys from an identity provider: who comes with a new one cannot sign in"
      - alert: TidingsErasureOverdue
        expr: tidings_erasures_overdue > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "files of {{ $labels.instance }} still hold what was to be erased by now: its log says why"
      - alert: TidingsCertificateEnds
        expr: tidings_tls_certificate_end_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
      - alert: TidingsMemberGone
        expr: tidings_cluster_linked == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no link with member {{ $labels.member }}"
      - alert: TidingsNoQuorum
        expr: tidings_cluster_quorum == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not linked with a majority: publishes at quorum are refused"
      - alert: TidingsClusterAlarm # the first one makes the series
        expr: |
          tidings_cluster_alarms_total
            - (tidings_cluster_alarms_total offset 15m or tidings_cluster_alarms_total * 0) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has an alarm: {{ $labels.kind }}"
