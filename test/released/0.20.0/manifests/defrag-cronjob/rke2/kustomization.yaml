# RKE2. Uses the API server's client certificate. For a custom data-dir, edit files.yaml.
# RKE2 defragments a member at startup (since 1.37, only if that frees at least 100 MiB), so this job is for servers
# that run for months without a restart.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
patches:
  - path: files.yaml
