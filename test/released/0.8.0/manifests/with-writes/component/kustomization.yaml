# Who writes to etcd: the log of the member beside this pod, and nothing else of its data directory. The overlays beside this one say
# where it lies on the host.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: daemonset.yaml
