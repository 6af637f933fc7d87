# k0s. Works only on controllers that run workloads (k0s controller --enable-worker).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../component
patches:
  - path: files.yaml
  - path: config.yaml
