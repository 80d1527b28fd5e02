{{/*
Compares the values with the running release, and refuses a change that would fail halfway, lose the store or cost the majority.
Each message names the remedy. Under "helm template" lookup finds nothing, so nothing is refused here.
*/}}
{{- define "varve.guard" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "varve.fullname" .) -}}
{{- include "varve.guard.identity" . -}}
{{- include "varve.guard.claimTemplate" (dict "root" . "set" $set) -}}
{{- include "varve.guard.checkpointClaim" . -}}
{{- include "varve.guard.service" . -}}
{{- include "varve.guard.authority" . -}}
{{- if .Release.IsUpgrade -}}
{{- $state := dict "root" . "set" $set "name" (include "varve.fullname" .) "to" (int .Values.replicaCount) -}}
{{- include "varve.guard.observe" $state -}}
{{- if ne $state.from $state.to -}}
{{- include "varve.guard.scaling" $state -}}
{{- else if and $state.outdated (eq .Values.updateStrategy "RollingUpdate") -}}
{{- if $state.leaving -}}
{{- fail (printf "The pods %s are still leaving the cluster, and need the remaining pods to keep running. Upgrade when the leaving pods are gone." (join ", " $state.leaving)) -}}
{{- else if gt $state.to 1 -}}
{{- include "varve.guard.transport" $state -}}
{{- include "varve.guard.majority" $state -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "varve.guard.identity" -}}
{{- $was := (lookup "v1" "ConfigMap" .Release.Namespace (include "varve.identityName" .)).data | default dict -}}
{{- $is := include "varve.identity" . | fromYaml -}}
{{- if not $was -}}
{{- else if ne $was.statefulSet $is.statefulSet -}}
{{- fail (printf "These values rename the StatefulSet from %s to %s, which would start an empty store. Keep nameOverride and fullnameOverride as they were." $was.statefulSet $is.statefulSet) -}}
{{- else if ne $was.name $is.name -}}
{{- fail (printf "These values change the label app.kubernetes.io/name from %s to %s, but the selector of a StatefulSet is immutable. Keep nameOverride as it was." $was.name $is.name) -}}
{{- else if ne $was.volume $is.volume -}}
{{- fail (printf "The store is in %s, and these values would start another store in %s. Keep persistence.enabled and persistence.existingClaim as they were, or uninstall the release and install it again." $was.volume $is.volume) -}}
{{- end -}}
{{- end -}}

{{/* The fields of a claim that values set, in a form that can be compared. The API server rewrites 1024Mi as 1Gi. */}}
{{- define "varve.guard.claimFields" -}}
size: {{ include "varve.bytes" .spec.resources.requests.storage | quote }}
accessModes: {{ toJson .spec.accessModes | quote }}
storageClass: {{ toJson .spec.storageClassName | quote }}
selector: {{ toJson .spec.selector | quote }}
annotations: {{ toJson .metadata.annotations | quote }}
{{- end -}}

{{- define "varve.guard.claimTemplate" -}}
{{- $is := include "varve.guard.claimFields" (include "varve.claimTemplate" .root | fromYaml) | fromYaml -}}
{{- range dig "spec" "volumeClaimTemplates" list .set -}}
{{- range $field, $was := include "varve.guard.claimFields" . | fromYaml -}}
{{- if ne $was (get $is $field) -}}
{{- fail (printf "persistence.%s differs from the claim template of the StatefulSet, which is immutable. Keep the value as it was, or first run: kubectl -n %s delete statefulset %s --cascade=orphan. That command does not change existing claims: see \"Grow a volume\" in the chart's README." $field $.root.Release.Namespace $.set.metadata.name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "varve.guard.checkpointClaim" -}}
{{- $volume := .Values.checkpoints.volume -}}
{{- if and $volume.enabled (not $volume.existingClaim) -}}
{{- with lookup "v1" "PersistentVolumeClaim" .Release.Namespace (include "varve.checkpointClaim" .) -}}
{{- $size := .spec.resources.requests.storage -}}
{{- $class := .spec.storageClassName | default "-" -}}
{{- if ne (include "varve.bytes" $size) (include "varve.bytes" $volume.size) -}}
{{- fail (printf "checkpoints.volume.size is %s, but the claim %s requests %s. Keep that size, or grow the claim first: see \"Grow a volume\" in the chart's README." $volume.size .metadata.name $size) -}}
{{- else if or (ne (toJson .spec.accessModes) (toJson $volume.accessModes)) (ne $class (default $class $volume.storageClass)) -}}
{{- fail (printf "The storage class and the access modes of the claim %s are immutable. Keep checkpoints.volume as it was, or name another claim in checkpoints.volume.existingClaim." .metadata.name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "varve.guard.service" -}}
{{- with (lookup "v1" "Service" .Release.Namespace (include "varve.fullname" .)).spec -}}
{{- $class := $.Values.service.loadBalancerClass -}}
{{- if and $class (eq .type "LoadBalancer") (eq $.Values.service.type "LoadBalancer") (ne (default "" .loadBalancerClass) $class) -}}
{{- fail "The class of a load balancer is immutable. Keep service.loadBalancerClass as it was, or delete the Service first." -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* A pod whose Secret lacks the key would wait for its volume for ever. */}}
{{- define "varve.guard.authority" -}}
{{- with lookup "v1" "Secret" .Release.Namespace (include "varve.caSecret" .) -}}
{{- if not (hasKey (default dict .data) $.Values.tls.ca.key) -}}
{{- fail (printf "The Secret %s has no key %s, and the pods need the certificate authority. Add the authority under that key, or give its location in tls.ca.existingSecret and tls.ca.key." .metadata.name $.Values.tls.ca.key) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Adds to its argument: from, the number of members until now; pods, those members by name; and the names of the pods
that are ready, that an update would replace (outdated), and that stop because they are no longer members (leaving).
A pod that has only begun to terminate is still ready, and counts: the next pod to stop waits until it is back.
*/}}
{{- define "varve.guard.observe" -}}
{{- $namespace := .root.Release.Namespace -}}
{{- $from := int (dig "spec" "replicas" 0 .set) | default .to -}}
{{- with (lookup "v1" "ConfigMap" $namespace (printf "%s-members" .name)).data -}}
{{- $from = len (splitList "," .members) -}}
{{- end -}}
{{- $checksum := include "varve.podChecksum" .root -}}
{{- /* If the chart's part of the template stays, "kubectl rollout restart" may still have begun an update. */ -}}
{{- $revision := "" -}}
{{- if eq $checksum (dig "spec" "template" "metadata" "annotations" "checksum/template" "" .set) -}}
{{- $revision = dig "status" "updateRevision" "" .set -}}
{{- end -}}
{{- $pods := dict }}{{ $ready := list }}{{ $outdated := list }}{{ $leaving := list -}}
{{- range $i := until (int (include "varve.maxReplicas" .)) -}}
{{- $name := printf "%s-%d" $.name $i -}}
{{- $pod := lookup "v1" "Pod" $namespace $name -}}
{{- if and $pod (lt $i $from) -}}
{{- $_ := set $pods $name $pod -}}
{{- range dig "status" "conditions" list $pod -}}
{{- if and (eq .type "Ready") (eq .status "True") }}{{ $ready = append $ready $name }}{{ end -}}
{{- end -}}
{{- $own := dig "metadata" "labels" "controller-revision-hash" "" $pod -}}
{{- if or (ne $checksum (dig "metadata" "annotations" "checksum/template" "" $pod)) (ne $own (default $own $revision)) -}}
{{- $outdated = append $outdated $name -}}
{{- end -}}
{{- else if dig "metadata" "deletionTimestamp" "" $pod -}}
{{- $leaving = append $leaving $name -}}
{{- end -}}
{{- end -}}
{{- range $key, $value := dict "from" $from "pods" $pods "ready" $ready "outdated" $outdated "leaving" $leaving -}}
{{- $_ := set $ $key $value -}}
{{- end -}}
{{- end -}}

{{- define "varve.guard.scaling" -}}
{{- if .outdated -}}
{{- fail (printf "replicaCount changes from %d to %d while pods have to be replaced (%s), but the pods must keep running while the members change. Upgrade with replicaCount=%d first, wait until the pods are replaced, and then change replicaCount alone." .from .to (join ", " .outdated) .from) -}}
{{- end -}}
{{- if lt .to .from -}}
{{- range $i := until .to -}}
{{- if not (has (printf "%s-%d" $.name $i) $.ready) -}}
{{- fail (printf "replicaCount goes down from %d to %d, but %s-%d, which would remain, is not ready and may lack the last writes. Repair that pod first." $.from $.to $.name $i) -}}
{{- end -}}
{{- end -}}
{{- else if and (eq .from 1) .ready -}}
{{- /* If pod 0 is not ready, it may be a node of a cluster that waits for the nodes with these claims. */ -}}
{{- $claims := list -}}
{{- range $i := untilStep 1 .to 1 -}}
{{- with (lookup "v1" "PersistentVolumeClaim" $.root.Release.Namespace (printf "data-%s-%d" $.name $i)).metadata -}}
{{- if not .deletionTimestamp }}{{ $claims = append $claims .name }}{{ end -}}
{{- end -}}
{{- end -}}
{{- with $claims -}}
{{- fail (printf "The new nodes need empty volumes, but claims of earlier pods exist. When those pods are gone and %s-0 is still ready, run: kubectl -n %s delete pvc %s" $.name $.root.Release.Namespace (join " " .)) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* A replaced node must be able to reach the others. */}}
{{- define "varve.guard.transport" -}}
{{- range $name, $pod := .pods -}}
{{- $authority := "" -}}
{{- range $pod.spec.volumes }}{{ if eq .name "ca" }}{{ $authority = .secret.secretName }}{{ end }}{{ end -}}
{{- $settings := dig "metadata" "annotations" "varve/settings" "" $pod | fromYaml -}}
{{- $https := not (empty (dig "server" "ssl" "bundle" "" $settings)) -}}
{{- if or (ne $authority (include "varve.caSecret" $.root)) (ne $https $.root.Values.tls.enabled) -}}
{{- fail (printf "These values change tls.enabled or the certificate authority, so a replaced pod could not reach %s. Upgrade with --set updateStrategy=OnDelete, and then restart all pods at once: kubectl -n %s delete pod -l app.kubernetes.io/instance=%s,app.kubernetes.io/component=server" $name $.root.Release.Namespace $.root.Release.Name) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Plays the rolling update through. Kubernetes goes from the last pod to the first and waits for each to be ready, but
does not look at the pods that it has not reached yet.
*/}}
{{- define "varve.guard.majority" -}}
{{- $majority := add1 (div .to 2) -}}
{{- $count := len .ready -}}
{{- $remedy := "Wait until the other pods are ready, or repair them. If those pods need this upgrade to become ready, upgrade with --set updateStrategy=OnDelete, and then delete only those pods." -}}
{{- if lt $count $majority -}}
{{- fail (printf "Only %d of %d pods are ready. Without a majority a replaced pod does not become ready, so the rolling update would stall. %s" $count .to $remedy) -}}
{{- end -}}
{{- range $i := until .to | reverse -}}
{{- $name := printf "%s-%d" $.name $i -}}
{{- if not (has $name $.ready) -}}
{{- $count = add1 $count -}}
{{- else if and (has $name $.outdated) (le $count $majority) -}}
{{- fail (printf "The rolling update would stop %s and leave the cluster without a majority: only %s are ready. %s" $name (join ", " $.ready) $remedy) -}}
{{- end -}}
{{- end -}}
{{- end -}}
