# The metrics-only base, with alerts as Events: kubectl apply -k manifests/with-events
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
components:
  - component
patches:
  - path: config.yaml
