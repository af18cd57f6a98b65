{{/* Applies the values to the spec of a program's Deployment, in place. It prints nothing. */}}
{{- define "koperator.changeDeployment" }}
  {{- $pod := .spec.template.spec }}
  {{- $container := first $pod.containers }}

  {{- $_ := set $container "image" (include "koperator.image" (dict "default" $container.image "Values" .Values)) }}
  {{- range $container.env }}
    {{- if hasPrefix "RELATED_IMAGE_" .name }}
      {{- $_ := set . "value" (include "koperator.image" (dict "default" .value "Values" $.Values)) }}
    {{- end }}
  {{- end }}
  {{- range .Values.image.pullSecrets }}
    {{- $_ := set $pod "imagePullSecrets" (append ($pod.imagePullSecrets | default list) (dict "name" .)) }}
  {{- end }}

  {{- if hasKey .program "replicas" }}{{ $_ := set .spec "replicas" .program.replicas }}{{ end }}
  {{- with .program.resources }}{{ $_ := set $container "resources" . }}{{ end }}
  {{- range $field, $value := pick .program "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
    {{- $_ := set $pod $field $value }}
  {{- end }}
  {{- if hasKey .program "securityContext" }}
    {{- $restricted := pick $pod.securityContext "runAsNonRoot" "seccompProfile" }}
    {{- $_ := set $pod "securityContext" (mergeOverwrite $restricted .program.securityContext) }}
  {{- end }}

  {{- $args := $container.args }}
  {{- if not .Values.watchAllNamespaces }}
    {{- $namespaces := join "," .Values.kafkaNamespaces | required "watchAllNamespaces: false needs kafkaNamespaces" }}
    {{- $args = append $args (print "--namespaces=" $namespaces) }}
  {{- end }}
  {{- with .program.certificateSecret }}
    {{- $args = append $args "--tls-cert-dir=/certificate" }}
    {{- $_ := set $pod "volumes" (list (dict "name" "certificate" "secret" (dict "secretName" .))) }}
    {{- $_ := set $container "volumeMounts" (list (dict "name" "certificate" "mountPath" "/certificate" "readOnly" true)) }}
  {{- end }}
  {{- $_ := set $container "args" (concat $args (.program.extraArgs | default list)) }}
{{- end }}

{{/* Applies image.registry and image.tag to the name of an image. */}}
{{- define "koperator.image" }}
  {{- $image := base .default }}
  {{- with .Values.image.tag }}{{ $image = printf "%s:%s" (splitList ":" $image | first) . }}{{ end }}
  {{- printf "%s/%s" (.Values.image.registry | default (dir .default)) $image }}
{{- end }}
