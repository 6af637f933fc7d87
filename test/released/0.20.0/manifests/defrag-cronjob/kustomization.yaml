# This folder defaults to RKE2. For other distributions, apply manifests/defrag-cronjob/k3s or kubeadm.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - rke2
