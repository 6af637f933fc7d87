# This folder defaults to RKE2. For other distributions, apply manifests/with-writes/k3s, kubeadm or k0s.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - rke2
