{{/* values.schema.json checks names and types. These checks are here because their messages need an explanation. */}}
{{- define "meshkit-registry.validate" -}}
  {{- if not (regexMatch `^\S+:[\w.-]+$` .Values.image) -}}
    {{- fail (printf "image is %q. Set it to the image that you have pushed, such as REGISTRY/meshkit-registry:%s." .Values.image .Chart.Version) -}}
  {{- end -}}
  {{- if lt (int .Values.replicas) 3 -}}
    {{- fail "replicas must be at least 3, so that a majority remains while one pod restarts." -}}
  {{- end -}}
  {{- if not (regexMatch `^[1-9]\d*(\.\d+)?[MGT]i?$` (toString .Values.storage.size)) -}}
    {{- fail (printf "storage.size is %v. Give a size with the unit Mi, Gi or Ti, such as 20Gi." .Values.storage.size) -}}
  {{- end -}}
  {{- $values := dict "OMNIRELAY_SERVER_JAVA_OPTS" "javaOptions" "OMNIRELAY_NODE_INITIAL_STATE" "initialState" -}}
  {{- range $name, $_ := .Values.env -}}
    {{- if hasKey $values $name -}}
      {{- fail (printf "env.%s cannot be set. Use the value %s instead." $name (get $values $name)) -}}
    {{- else if regexMatch `^OMNIRELAY_(LISTEN|DNS)_(HOST|(\w+_)?PORT)$` $name -}}
      {{- fail (printf "env.%s cannot be set, because the services and probes depend on the chart's addresses and ports." $name) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
