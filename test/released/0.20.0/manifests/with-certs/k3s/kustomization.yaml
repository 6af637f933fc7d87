# K3s with embedded etcd. Uses the API server's client certificate. For a custom data-dir, edit files.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../component
patches:
  - path: files.yaml
