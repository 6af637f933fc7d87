# kubectl apply -k manifests/with-writes is RKE2; the others: manifests/with-writes/k3s, kubeadm, k0s.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - rke2
