# The kustomize base for manifests/etcdoc.yaml. It needs kubectl 1.21 or later (kubectl apply -k).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - serviceaccount.yaml
  - config.yaml
  - service.yaml
  - daemonset.yaml
