# A cluster of three nodes with mutual TLS. See docs/getting-started/install.md.
#
#   docker compose up -d --wait node-1
#   JOIN_TOKEN=$(docker compose exec -T node-1 verdigris join-token create --uses 2) docker compose up -d
name: verdigris

x-node: &node
  image: verdigris
  read_only: true
  cap_drop: [ALL]
  restart: unless-stopped
  stop_grace_period: 60s
  entrypoint: [sh, -ec]
  healthcheck:
    test: [CMD, verdigris, health]
    interval: 10s
    timeout: 10s
    start_period: 60s

# The certificates contain the services' names, so the containers' addresses may change.
x-joining-node: &joining-node
  <<: *node
  depends_on:
    node-1: { condition: service_healthy }
  environment:
    JOIN_TOKEN: ${JOIN_TOKEN-}
  command:
    - |
      [ -e /var/lib/verdigris/pki/admin-token ] ||
        echo "$$JOIN_TOKEN" | verdigris join - --advertise "$$(uname -n)" --no-start
      exec verdigris agent

services:
  node-1:
    <<: *node
    hostname: node-1
    command:
      - |
        [ -e /var/lib/verdigris/pki/admin-token ] || verdigris init --advertise node-1 --ttl 1s --no-start >/dev/null
        exec verdigris agent
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["config-1:/etc/verdigris", "data-1:/var/lib/verdigris"]
  node-2:
    <<: *joining-node
    hostname: node-2
    volumes: ["config-2:/etc/verdigris", "data-2:/var/lib/verdigris"]
  node-3:
    <<: *joining-node
    hostname: node-3
    volumes: ["config-3:/etc/verdigris", "data-3:/var/lib/verdigris"]

volumes:
  config-1:
  config-2:
  config-3:
  data-1:
  data-2:
  data-3:
