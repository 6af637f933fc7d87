# Adds gRPC access with the node's client certificate. The overlays next to this folder set the host paths.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: config.yaml
  - path: daemonset.yaml
