# gRPC beside the metrics: the client certificate of the node, as its distribution keeps it, at one place in the container.
# The overlays beside this one say where it lies on the host.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: config.yaml
  - path: daemonset.yaml
