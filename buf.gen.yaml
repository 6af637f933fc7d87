version: v2
clean: true
inputs:
  - directory: src/etcd/transport/grpc
plugins:
  - local: protoc-gen-es
    out: src/etcd/transport/grpc/gen
    opt:
      - target=ts
      - import_extension=ts
