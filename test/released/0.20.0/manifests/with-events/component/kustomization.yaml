# Reports alerts as Kubernetes Events on the node (kubectl describe node). The pod's account can only create Events.
# To combine it with another overlay, set `kubernetes_events: {}` under `serve:` in the ConfigMap and use:
#   resources: [../with-certs/rke2]
#   components: [../with-events/component]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - role.yaml
patches:
  - path: daemonset.yaml
