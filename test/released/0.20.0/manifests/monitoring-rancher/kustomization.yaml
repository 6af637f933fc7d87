# The variant for Rancher Monitoring. It sets Rancher's release label and dashboard namespace.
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
