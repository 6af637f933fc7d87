# As manifests/with-certs/rke2, and who writes. Another data directory goes into log.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../with-certs/rke2
components:
  - ../component
patches:
  - path: log.yaml
