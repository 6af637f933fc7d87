# A defragmentation of the whole cluster at night, by the rule in cronjob.yaml. The overlays beside this folder say where the client
# certificate lies on the host: this alone starts no pod.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - serviceaccount.yaml
  - cronjob.yaml
