# Nightly defragmentation of the whole cluster. Apply one of the overlays next to this folder: they add the host paths
# of the client certificate, without which the pod cannot start.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - serviceaccount.yaml
  - cronjob.yaml
