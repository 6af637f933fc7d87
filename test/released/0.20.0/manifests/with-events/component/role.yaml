# Nodes have no namespace, so their Events go to `default`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: etcdoc-events
  namespace: default
  labels:
    app.kubernetes.io/name: etcdoc
rules:
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: etcdoc-events
  namespace: default
  labels:
    app.kubernetes.io/name: etcdoc
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: etcdoc-events
subjects:
  - kind: ServiceAccount
    name: etcdoc
    namespace: kube-system
