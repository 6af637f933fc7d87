# Alerts as Kubernetes Events on the node (kubectl describe node). The pod gets an account that may create Events and nothing else.
# In an overlay of your own it goes with any of the others, with `kubernetes_events: {}` under `serve:` in the ConfigMap:
#   resources: [../with-certs/rke2]
#   components: [../with-events/component]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - role.yaml
patches:
  - path: daemonset.yaml
