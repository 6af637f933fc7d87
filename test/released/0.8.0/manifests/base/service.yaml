# Headless: Prometheus finds each pod by it. What is not ready is listed all the same, for that is when its numbers matter.
apiVersion: v1
kind: Service
metadata:
  name: etcdoc
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: etcdoc
  ports:
    - name: http
      port: 8080
      targetPort: http
      protocol: TCP
