# What manifests/etcdoc.yaml holds in one file, as a base to build on. Needs kubectl 1.21 or newer (kubectl apply -k).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - serviceaccount.yaml
  - config.yaml
  - service.yaml
  - daemonset.yaml
