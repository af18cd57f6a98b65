{{- /* `make generate` renders config/ into files/. This template chooses among those objects, and applies the values. */}}
{{- $prometheus := .Values.monitoring.prometheus }}
{{- if eq (toString $prometheus) "auto" }}
  {{- $prometheus = and (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1/PrometheusRule") (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1/PodMonitor") }}
{{- end }}
{{- $files := dict
  "default" true
  "few-namespaces" (not .Values.watchAllNamespaces)
  "egress" .Values.networkPolicies.egress
  "prometheus" $prometheus
  "grafana" .Values.monitoring.dashboards
}}
{{- range $file, $wanted := $files }}
  {{- if not $wanted }}{{ continue }}{{ end }}
  {{- range $.Files.Get (printf "files/%s.yaml" $file) | splitList "\n---\n" }}
    {{- /* In JSON, a namespace such as 123 stays a string. */}}
    {{- $object := fromYaml . | toJson | replace "koperator-system" $.Release.Namespace | fromJson }}
    {{- $kind := $object.kind }}
    {{- $program := get $.Values.programs (trimPrefix "koperator-" $object.metadata.name) }}
    {{- $ofProgram := kindIs "map" $program }}

    {{- if or
      (eq $kind "Namespace")
      (and (eq $kind "ClusterRoleBinding") $ofProgram (not $.Values.watchAllNamespaces))
      (and (eq $kind "ClusterRoleBinding") (eq $object.metadata.name "koperator-broker-manager-volumes") (not $.Values.watchAllNamespaces))
      (and (eq $kind "NetworkPolicy") $ofProgram (not $.Values.networkPolicies.ingress))
      (and (eq $kind "PodDisruptionBudget") (eq $.Values.disruptionBudgets false))
      (and (hasPrefix "ValidatingAdmissionPolicy" $kind) (not $.Values.admissionPolicy))
    }}{{ continue }}{{ end }}

    {{- if eq $kind "CustomResourceDefinition" }}
      {{- /* Deleting a CRD deletes every Kafka cluster, so no value changes this. */}}
      {{- $_ := set $object.metadata.annotations "helm.sh/resource-policy" "keep" }}
      {{- /* An upgrade with --reuse-values lacks crds. */}}
      {{- if eq ($.Values.crds).sharedNames false }}
        {{- $names := $object.spec.names }}
        {{- $_ := set $names "shortNames" (without $names.shortNames "kc" "kt" "ku") }}
      {{- end }}
    {{- else if eq $kind "Deployment" }}
      {{- include "koperator.changeDeployment" (dict "spec" $object.spec "program" $program "Values" $.Values) }}
    {{- else if and (eq $file "prometheus") $.Values.monitoring.labels }}
      {{- $_ := merge $object.metadata (dict "labels" $.Values.monitoring.labels) }}
    {{- end }}
    {{- with $.Values.commonLabels }}
      {{- $_ := set $object.metadata "labels" (merge dict ($object.metadata.labels | default dict) .) }}
    {{- end }}
    {{- if and (eq $kind "PodMonitor") $ofProgram $program.certificateSecret }}
      {{- $ca := dict "secret" (dict "name" $program.certificateSecret "key" "ca.crt") }}
      {{- $_ := set (first $object.spec.podMetricsEndpoints).tlsConfig "ca" $ca }}
    {{- end }}
---
{{ toYaml $object }}
  {{- end }}
{{- end }}
