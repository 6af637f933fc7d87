# kubectl apply -k manifests/with-certs is RKE2; the others: manifests/with-certs/k3s, kubeadm, k0s.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - rke2
