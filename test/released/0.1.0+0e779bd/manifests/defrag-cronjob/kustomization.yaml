# kubectl apply -k manifests/defrag-cronjob is RKE2; the others: manifests/defrag-cronjob/k3s, kubeadm.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - rke2
