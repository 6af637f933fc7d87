# Runs etcdoc next to etcd on a host without Kubernetes: docker compose up --build --detach
# Configure it with ETCDOC_ENDPOINTS, ETCDOC_PKI and ETCDOC_RUN_AS, in the environment or a .env file.
name: etcdoc
services:
  etcdoc:
    image: etcdoc:0.20.0
    build: .
    command: ["serve"]
    restart: unless-stopped
    # etcd often listens only on the host's loopback interface.
    network_mode: host
    # This user must be able to read the client key. Either grant access to the image's user (setfacl -m u:65532:r
    # client.key) or use 0:0, which without capabilities can read only root's files.
    user: "${ETCDOC_RUN_AS:-65532:65532}"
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
      # This directory must have only the three client files, never the CA key.
      - "${ETCDOC_PKI:-/etc/etcd/pki}:/etc/etcd/pki:ro"
      # The directory of the optional config.yaml. Mounting the directory lets the daemon see changes.
      - "${ETCDOC_CONFIG_DIR:-/etc/etcdoc}:/etc/etcdoc:ro"
    logging:
      driver: json-file
      options:
        max-size: 10m
        max-file: "5"
