# As manifests/with-certs/k3s, and who writes. Another data directory goes into log.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../with-certs/k3s
components:
  - ../component
patches:
  - path: log.yaml
