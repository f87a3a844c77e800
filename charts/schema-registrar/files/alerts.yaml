groups:
- name: schema-registrar
  rules:
  - alert: SchemaRegistrarNoLeader
    expr: absent(schema_registrar_leader{job="schema-registrar"} == 1)
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: No replica is reconciling; check the pods and their access to the API server.
  - alert: SchemaRegistrarRegistryDown
    # It stays for 5 minutes after the recovery, so that it inhibits the teams' alerts until their resources have retried.
    # keep_firing_for would need Prometheus 2.42.
    expr: >-
      max by (namespace, name) (schema_registrar_registry_up{job="schema-registrar"}) == 0
      or (max by (namespace, name) (min_over_time(schema_registrar_registry_up{job="schema-registrar"}[5m])) == 0
      and on (namespace, name) ALERTS{alertname="SchemaRegistrarRegistryDown",alertstate="firing"})
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: The registry is unavailable; describe its resource for the cause.
  - alert: SchemaRegistrarStalled
    expr: max by (kind, reason) (schema_registrar_resources{job="schema-registrar",state="stalled"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: Resources need action; schema-registrar explain describes the reason.
  - alert: SchemaRegistrarNotConverging
    expr: max by (kind, reason) (schema_registrar_resources{job="schema-registrar",state="reconciling"}) > 0
    for: 30m
    labels: {severity: warning}
    annotations:
      summary: Resources have been waiting for 30 minutes; see kubectl get registrar -A.
  - alert: SchemaRegistrarConsumerUnreadable
    expr: max(schema_registrar_resources{job="schema-registrar",kind="SchemaConsumer",reason="Unreadable"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: An application cannot read a registered version; see kubectl get rconsumer -A.
  - alert: SchemaRegistrarBackupOverdue
    expr: max by (namespace, name) (schema_registrar_backup_age_seconds{job="schema-registrar"} / schema_registrar_backup_interval_seconds{job="schema-registrar"}) > 2
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: No backup has succeeded for two intervals; see the BackedUp condition of the registry resource.
  - alert: SchemaRegistrarIdsMissing
    expr: max by (namespace, name) (schema_registrar_missing_ids{job="schema-registrar"}) > 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: Messages carry schema ids that the registry has lost; see the IdsIntact condition of the registry resource.
  - alert: SchemaRegistrarPanics
    expr: sum(increase(schema_registrar_reconciles_total{job="schema-registrar",outcome="panicked"}[10m])) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: Reconciles are panicking; report the operator's log as a bug.
  - alert: SchemaRegistrarResourceNotReady
    expr: max by (kind, namespace, name, reason) (schema_registrar_resource_not_ready{job="schema-registrar",state!="suspended"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: '{{ $labels.kind }} {{ $labels.name }} is not Ready ({{ $labels.reason }}); describe it for the cause and the fix.'
  - alert: SchemaRegistrarBypassed
    expr: max by (namespace, name, reason) (schema_registrar_schema_bypassed{job="schema-registrar"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: The subject of Schema {{ $labels.name }} has a version or a level that git does not declare ({{ $labels.reason }}); describe the Schema for the fix.
