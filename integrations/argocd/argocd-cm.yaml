# Health checks and actions for Argo CD:
#   kubectl -n argocd patch configmap argocd-cm --type merge --patch-file argocd-cm.yaml
data:
  resource.customizations.health.schemaregistrar.dev_Schema: &health |
    local status, conditions = obj.status or {}, {}
    for _, condition in ipairs(status.conditions or {}) do
      conditions[condition.type] = condition
    end
    local ready, health = conditions.Ready, "Progressing"
    -- A paused resource keeps its old observedGeneration.
    if ready == nil or (ready.reason ~= "Paused" and status.observedGeneration ~= obj.metadata.generation) then
      return {status = health, message = "Waiting for the operator"}
    elseif ready.reason == "Paused" or ready.reason == "Planned" then
      health = "Suspended"
    elseif conditions.Stalled ~= nil then
      health = "Degraded"
    elseif ready.status == "True" then
      health = "Healthy"
    end
    return {status = health, message = ready.message}
  resource.customizations.actions.schemaregistrar.dev_Schema: &actions |
    discovery.lua: |
      local paused = ((obj.metadata.annotations or {})["schemaregistrar.dev/paused"] or "false") ~= "false"
      return {reconcile = {disabled = paused}, pause = {disabled = paused}, resume = {disabled = not paused}}
    definitions:
    - name: reconcile
      action.lua: |
        obj.metadata.annotations = obj.metadata.annotations or {}
        obj.metadata.annotations["schemaregistrar.dev/reconcile-requested-at"] = obj.metadata.resourceVersion
        return obj
    - name: pause
      action.lua: |
        obj.metadata.annotations = obj.metadata.annotations or {}
        obj.metadata.annotations["schemaregistrar.dev/paused"] = "true"
        return obj
    - name: resume
      action.lua: |
        obj.metadata.annotations = obj.metadata.annotations or {}
        obj.metadata.annotations["schemaregistrar.dev/paused"] = "false"
        return obj
  resource.customizations.health.schemaregistrar.dev_SubjectConfig: *health
  resource.customizations.actions.schemaregistrar.dev_SubjectConfig: *actions
  resource.customizations.health.schemaregistrar.dev_SchemaConsumer: *health
  resource.customizations.actions.schemaregistrar.dev_SchemaConsumer: *actions
  resource.customizations.health.schemaregistrar.dev_SchemaRegistry: *health
  resource.customizations.actions.schemaregistrar.dev_SchemaRegistry: *actions
  resource.customizations.health.schemaregistrar.dev_ClusterSchemaRegistry: *health
  resource.customizations.actions.schemaregistrar.dev_ClusterSchemaRegistry: *actions
