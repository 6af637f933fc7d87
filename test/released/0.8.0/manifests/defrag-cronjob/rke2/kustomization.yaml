# RKE2: the certificate its API server shows etcd. A data-dir other than the usual one goes into files.yaml.
# Each server defragments its member when it starts: the job is for servers that run for months between two starts.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
patches:
  - path: files.yaml
