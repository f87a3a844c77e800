# Each fault starts at minute 30. Its alert must be silent at first, and fire later.
rule_files: [../../../charts/schema-registrar/files/alerts.yaml]
tests:
- interval: 1m
  input_series:
  - series: schema_registrar_leader{job="schema-registrar"}
    values: 1+0x30 0+0x60
  alert_rule_test:
  - {eval_time: 33m, alertname: SchemaRegistrarNoLeader}
  - eval_time: 70m
    alertname: SchemaRegistrarNoLeader
    exp_alerts:
    - exp_labels: {"severity": "critical"}
      exp_annotations:
        summary: No replica is reconciling; check the pods and their access to the API server.
- interval: 1m
  input_series:
  - series: schema_registrar_registry_up{job="schema-registrar",namespace="a",name="b"}
    values: 1+0x30 0+0x60
  alert_rule_test:
  - {eval_time: 33m, alertname: SchemaRegistrarRegistryDown}
  - eval_time: 70m
    alertname: SchemaRegistrarRegistryDown
    exp_alerts:
    - exp_labels: {"severity": "critical", "namespace": "a", "name": "b"}
      exp_annotations:
        summary: The registry is unavailable; describe its resource for the cause.
# The outage of "b" ends at minute 50. That of "short" lasts 3 minutes.
- interval: 1m
  input_series:
  - series: schema_registrar_registry_up{job="schema-registrar",name="b"}
    values: 1+0x30 0+0x18 1+0x30
  - series: schema_registrar_registry_up{job="schema-registrar",name="short"}
    values: 1+0x45 0+0x2 1+0x30
  alert_rule_test:
  - eval_time: 52m
    alertname: SchemaRegistrarRegistryDown
    exp_alerts:
    - exp_labels: {"severity": "critical", "name": "b"}
      exp_annotations:
        summary: The registry is unavailable; describe its resource for the cause.
  - {eval_time: 56m, alertname: SchemaRegistrarRegistryDown}
- interval: 1m
  input_series:
  - series: schema_registrar_resources{job="schema-registrar",state="stalled",kind="Schema",reason="Drifted"}
    values: _x30 1+0x60
  alert_rule_test:
  - {eval_time: 33m, alertname: SchemaRegistrarStalled}
  - eval_time: 70m
    alertname: SchemaRegistrarStalled
    exp_alerts:
    - exp_labels: {"severity": "warning", "kind": "Schema", "reason": "Drifted"}
      exp_annotations:
        summary: Resources need action; schema-registrar explain describes the reason.
- interval: 1m
  input_series:
  - series: schema_registrar_resources{job="schema-registrar",state="reconciling",kind="Schema",reason="SubjectMissing"}
    values: _x30 1+0x60
  alert_rule_test:
  - {eval_time: 33m, alertname: SchemaRegistrarNotConverging}
  - eval_time: 70m
    alertname: SchemaRegistrarNotConverging
    exp_alerts:
    - exp_labels: {"severity": "warning", "kind": "Schema", "reason": "SubjectMissing"}
      exp_annotations:
        summary: Resources have been waiting for 30 minutes; see kubectl get registrar -A.
- interval: 1m
  input_series:
  - series: schema_registrar_reconciles_total{job="schema-registrar",outcome="panicked"}
    values: 0+0x30 1+1x60
  alert_rule_test:
  - {eval_time: 33m, alertname: SchemaRegistrarPanics}
  - eval_time: 70m
    alertname: SchemaRegistrarPanics
    exp_alerts:
    - exp_labels: {"severity": "warning"}
      exp_annotations:
        summary: Reconciles are panicking; report the operator's log as a bug.
- interval: 1m
  input_series:
  - series: schema_registrar_resources{job="schema-registrar",state="stalled",kind="SchemaConsumer",reason="Unreadable"}
    values: _x30 1+0x60
  alert_rule_test:
  - {eval_time: 33m, alertname: SchemaRegistrarConsumerUnreadable}
  - eval_time: 40m
    alertname: SchemaRegistrarConsumerUnreadable
    exp_alerts:
    - exp_labels: {"severity": "warning"}
      exp_annotations:
        summary: An application cannot read a registered version; see kubectl get rconsumer -A.
- interval: 1m
  input_series:
  - series: schema_registrar_backup_age_seconds{job="schema-registrar",namespace="shop",name="default"}
    values: 0+60x200
  - series: schema_registrar_backup_interval_seconds{job="schema-registrar",namespace="shop",name="default"}
    values: 3600+0x200
  alert_rule_test:
  - {eval_time: 130m, alertname: SchemaRegistrarBackupOverdue}
  - eval_time: 140m
    alertname: SchemaRegistrarBackupOverdue
    exp_alerts:
    - exp_labels: {"severity": "warning", "namespace": "shop", "name": "default"}
      exp_annotations:
        summary: No backup has succeeded for two intervals; see the BackedUp condition of the registry resource.
- interval: 1m
  input_series:
  - series: schema_registrar_missing_ids{job="schema-registrar",namespace="shop",name="default"}
    values: 0+0x30 9+0x60
  alert_rule_test:
  - {eval_time: 33m, alertname: SchemaRegistrarIdsMissing}
  - eval_time: 40m
    alertname: SchemaRegistrarIdsMissing
    exp_alerts:
    - exp_labels: {"severity": "critical", "namespace": "shop", "name": "default"}
      exp_annotations:
        summary: Messages carry schema ids that the registry has lost; see the IdsIntact condition of the registry resource.
- interval: 1m
  input_series:
  - series: schema_registrar_resource_not_ready{job="schema-registrar",instance="leader",state="stalled",kind="Schema",namespace="shop",name="orders",reason="Incompatible"}
    values: _x30 1+0x60
  - series: schema_registrar_resource_not_ready{job="schema-registrar",instance="standby",state="stalled",kind="Schema",namespace="shop",name="orders",reason="Incompatible"}
    values: _x30 1+0x60
  - series: schema_registrar_resource_not_ready{job="schema-registrar",instance="leader",state="suspended",kind="Schema",namespace="shop",name="carts",reason="Paused"}
    values: _x30 1+0x60
  alert_rule_test:
  - {eval_time: 33m, alertname: SchemaRegistrarResourceNotReady}
  - eval_time: 70m
    alertname: SchemaRegistrarResourceNotReady
    exp_alerts:
    - exp_labels: {"severity": "warning", "kind": "Schema", "namespace": "shop", "name": "orders", "reason": "Incompatible"}
      exp_annotations:
        summary: Schema orders is not Ready (Incompatible); describe it for the cause and the fix.
- interval: 1m
  input_series:
  - series: schema_registrar_schema_bypassed{job="schema-registrar",instance="leader",namespace="shop",name="orders",reason="Drifted"}
    values: _x30 1+0x60
  - series: schema_registrar_schema_bypassed{job="schema-registrar",instance="standby",namespace="shop",name="orders",reason="Drifted"}
    values: _x30 1+0x60
  alert_rule_test:
  - {eval_time: 33m, alertname: SchemaRegistrarBypassed}
  - eval_time: 70m
    alertname: SchemaRegistrarBypassed
    exp_alerts:
    - exp_labels: {"severity": "warning", "namespace": "shop", "name": "orders", "reason": "Drifted"}
      exp_annotations:
        summary: The subject of Schema orders has a version or a level that git does not declare (Drifted); describe the Schema for the fix.
