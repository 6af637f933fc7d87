# RKE2. Uses the API server's client certificate. For a custom data-dir, edit files.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../component
patches:
  - path: files.yaml
  # RKE2 does not need the deprecated label node-role.kubernetes.io/master, which makes kubectl print a warning.
  - target: { kind: DaemonSet, name: etcdoc }
    patch: |-
      - op: remove
        path: /spec/template/spec/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms/2
