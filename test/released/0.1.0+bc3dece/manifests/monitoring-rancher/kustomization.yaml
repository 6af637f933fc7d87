# The same for Rancher's monitoring: its release label, and the namespace in which its Grafana looks for dashboards.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../monitoring
labels:
  - pairs:
      release: rancher-monitoring
patches:
  - target:
      kind: ConfigMap
      name: etcdoc-dashboard
    patch: |
      - op: replace
        path: /metadata/namespace
        value: cattle-dashboards
