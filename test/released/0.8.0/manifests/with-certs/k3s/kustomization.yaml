# K3s with embedded etcd: the certificate its API server shows etcd. A data-dir other than the usual one goes into files.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../component
patches:
  - path: files.yaml
