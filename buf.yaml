version: v2
modules:
  - path: src/etcd/transport/grpc
