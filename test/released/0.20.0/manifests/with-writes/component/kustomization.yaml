# Shows who writes to etcd. It mounts only the local member's WAL directory. The overlays next to this folder set the
# host path.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: daemonset.yaml
