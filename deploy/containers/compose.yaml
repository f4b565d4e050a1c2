# A Skerry cluster on one machine. See docs/operations/containers.md.
#   docker compose up --detach --wait
#   docker compose exec admin skerry health
name: skerry

# To add a server, list it here and give it a service and a volume below.
x-servers: &servers
  METADATA_SERVERS: metadata-0
  STORAGE_NODES: storage-0,storage-1,storage-2

x-container: &container
  image: ${SKERRY_IMAGE:-skerry:0.1.0}
  entrypoint: [bash, -euc]
  init: true
  read_only: true
  tmpfs: ["/tmp:exec,mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # A server derives its heap and caches from this limit.
  mem_limit: 1280m
  ulimits: {core: 0, nofile: 65536}

x-member: &member
  <<: *container
  restart: unless-stopped
  depends_on:
    secrets: {condition: service_completed_successfully}

x-server: &server
  <<: *member
  command:
    - |
      skerry enroll $$ROLE --host $$HOSTNAME --metadata $$METADATA_SERVERS --storage $$STORAGE_NODES
      exec skerry server $$ROLE --config /var/lib/skerry/conf/$$ROLE.yaml
  stop_grace_period: 1m
  healthcheck:
    test:
      - CMD
      - bash
      - -ec
      - |
        exec 3<>/dev/tcp/127.0.0.1/$$STATUS_PORT
        printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3
        read -r _ status _ <&3
        test "$$status" = 200
    interval: 10s
    timeout: 5s
    start_period: 5m

x-metadata: &metadata
  <<: *server
  environment: {<<: *servers, ROLE: metadata, STATUS_PORT: 9402}

x-storage: &storage
  <<: *server
  environment: {<<: *servers, ROLE: storage, STATUS_PORT: 9412}

services:
  # Generates the secrets that are missing, and gives each role a volume with only its own.
  secrets:
    <<: *container
    network_mode: none
    command:
      - |
        set -o pipefail
        umask 077
        cd /etc/skerry/secrets
        generate() {
          if [ -e "$$1" ]; then return; fi
          { printf %s "$${2:-}"; head -c 32 /dev/urandom | base64; } >new
          sync new
          mv new "$$1"
          sync .
        }
        generate master.key skerry-master-key-v1:
        generate metadata
        for role in storage worker gateway admin; do
          generate $$role
          cp $$role ../export/$$role/
        done
    volumes:
      - secrets:/etc/skerry/secrets
      - storage-secret:/etc/skerry/export/storage
      - worker-secret:/etc/skerry/export/worker
      - gateway-secret:/etc/skerry/export/gateway
      - admin-secret:/etc/skerry/export/admin

  metadata-0:
    <<: *metadata
    hostname: metadata-0
    volumes: ["metadata-0:/var/lib/skerry", "secrets:/etc/skerry/secrets:ro"]

  storage-0:
    <<: *storage
    hostname: storage-0
    volumes: ["storage-0:/var/lib/skerry", "storage-secret:/etc/skerry/secrets:ro"]

  storage-1:
    <<: *storage
    hostname: storage-1
    volumes: ["storage-1:/var/lib/skerry", "storage-secret:/etc/skerry/secrets:ro"]

  storage-2:
    <<: *storage
    hostname: storage-2
    volumes: ["storage-2:/var/lib/skerry", "storage-secret:/etc/skerry/secrets:ro"]

  worker-0:
    <<: *server
    hostname: worker-0
    environment: {<<: *servers, ROLE: worker, STATUS_PORT: 9422}
    volumes: ["worker-0:/var/lib/skerry", "worker-secret:/etc/skerry/secrets:ro"]

  # Serves https://localhost:9430 to this machine and https://s3:9430 to other services, with a self-signed certificate.
  s3:
    <<: *server
    hostname: s3
    environment: {<<: *servers, STATUS_PORT: 9432}
    command:
      - |
        skerry enroll gateway --metadata $$METADATA_SERVERS
        exec skerry s3 serve --dir . --listen 0.0.0.0:9430 --public-url https://localhost:9430 --domain s3 \
          --status-listen 0.0.0.0:9432
    ports: ["127.0.0.1:9430:9430"]
    volumes: ["s3:/var/lib/skerry", "gateway-secret:/etc/skerry/secrets:ro"]

  # Serves https://localhost:9440 with a self-signed certificate. For a sign-in link:
  #   docker compose exec admin skerry console link
  console:
    <<: *member
    hostname: console
    environment: *servers
    command:
      - |
        skerry enroll gateway --metadata $$METADATA_SERVERS
        exec skerry console --shared --dir . --listen 0.0.0.0:9440 --public-url https://localhost:9440
    healthcheck:
      test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/9440"]
      interval: 10s
      start_period: 5m
    ports: ["127.0.0.1:9440:9440"]
    volumes: ["console:/var/lib/skerry", "gateway-secret:/etc/skerry/secrets:ro"]

  # Keeps a valid administrator identity for docker compose exec.
  admin:
    <<: *member
    environment: *servers
    command:
      - |
        skerry enroll admin --metadata $$METADATA_SERVERS
        while sleep 1d; do skerry enroll admin --metadata $$METADATA_SERVERS || true; done
    healthcheck:
      test: [CMD, test, -e, .config/skerry/config.yaml]
      interval: 10s
      start_period: 5m
    volumes: ["admin:/var/lib/skerry", "admin-secret:/etc/skerry/secrets:ro"]

volumes:
  secrets:
  storage-secret:
  worker-secret:
  gateway-secret:
  admin-secret:
  metadata-0:
  storage-0:
  storage-1:
  storage-2:
  worker-0:
  s3:
  console:
  admin:
