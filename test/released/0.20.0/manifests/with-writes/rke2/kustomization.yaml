# manifests/with-certs/rke2 plus WAL access. For a custom data directory, edit log.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../with-certs/rke2
components:
  - ../component
patches:
  - path: log.yaml
