# kubectl apply -k manifests/monitoring
# Requires the Prometheus Operator and Grafana's dashboard sidecar.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - servicemonitor.yaml
  - prometheusrule.yaml
  # This has the inhibit rules. Add the routes in alertmanager.yaml to your own configuration.
  - alertmanagerconfig.yaml
  - dashboard.yaml
  # If Prometheus scrapes etcd directly, you can add the rule sets that `--rules` evaluates:
  # - prometheusrule-mixin.yaml
  # - prometheusrule-platform9.yaml
# kube-prometheus-stack selects by Helm release name. An operator that selects everything ignores this label.
labels:
  - pairs:
      release: kube-prometheus-stack
