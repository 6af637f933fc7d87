# kubectl apply -k manifests/monitoring, where the Prometheus operator and Grafana's sidecar for dashboards run.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - servicemonitor.yaml
  - prometheusrule.yaml
  - dashboard.yaml
  # Where Prometheus scrapes etcd itself, the alerts of the field besides; of each set the same rules that `--rules` evaluates.
  # - prometheusrule-mixin.yaml
  # - prometheusrule-platform9.yaml
# kube-prometheus-stack looks for the name of its Helm release; an operator that selects everything does not mind.
labels:
  - pairs:
      release: kube-prometheus-stack
