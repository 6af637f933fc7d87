# etcdoc as a container beside etcd on a host without Kubernetes: docker compose up --build --detach
# Change what differs on your host in the environment (or a .env file): ETCDOC_ENDPOINTS, ETCDOC_PKI, ETCDOC_USER.
name: etcdoc
services:
  etcdoc:
    image: etcdoc:0.9.0
    build: .
    command: ["serve"]
    restart: unless-stopped
    # etcd's metrics and often etcd itself listen on the host's loopback alone.
    network_mode: host
    # Who may read the client key: the image's own user where the key is given to it (setfacl -m u:65532:r client.key), else 0:0, which
    # without capabilities reads only what root owns.
    user: "${ETCDOC_USER:-65532:65532}"
    read_only: true
    cap_drop: ["ALL"]
    security_opt: ["no-new-privileges:true"]
    mem_limit: 256m
    cpus: 0.5
    pids_limit: 64
    environment:
      ETCDOC_ENDPOINTS: "${ETCDOC_ENDPOINTS:-https://127.0.0.1:2379}"
      ETCDOC_CACERT: /etc/etcd/pki/ca.crt
      ETCDOC_CERT: /etc/etcd/pki/client.crt
      ETCDOC_KEY: /etc/etcd/pki/client.key
      ETCDOC_LISTEN: "${ETCDOC_LISTEN:-0.0.0.0:8080}"
    volumes:
      # Only the client's own three files: no CA key belongs in here.
      - "${ETCDOC_PKI:-/etc/etcd/pki}:/etc/etcd/pki:ro"
      # config.yaml in it, if there is one; the directory, so that a changed file is seen.
      - "${ETCDOC_CONFIG_DIR:-/etc/etcdoc}:/etc/etcdoc:ro"
    logging:
      driver: json-file
      options:
        max-size: 10m
        max-file: "5"
