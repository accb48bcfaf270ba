# Runs five Redis masters, three silos and a demo client. The dashboard and the API of each silo are published only on
# loopback: http://127.0.0.1:8080, :8081 and :8082. They need an API key. These commands store one in .env, and start:
#   docker build --target lockctl --build-arg REGISTRY=HOST/ -t lockactors-lockctl -f deploy/docker/Dockerfile .
#   docker run --rm lockactors-lockctl key new --role admin --name compose |
#     sed "1s/.*/COMPOSE_API_KEY='&'/; 2s/.*/COMPOSE_KEY_LINE='&'/" > .env
#   REGISTRY=HOST/ docker-compose up --build    # HOST is the registry of the official .NET images
version: "3.8"

x-redis: &redis
  image: ${REDIS_IMAGE:-redis:8}
  # Redis flushes every write before it replies, so a restarted master has lost nothing and may vote at once.
  command: ["redis-server", "--appendonly", "yes", "--appendfsync", "always", "--save", ""]
  networks: [redis]
  restart: unless-stopped
  healthcheck:
    test: ["CMD", "redis-cli", "-e", "ping"]
    interval: 2s
    timeout: 2s
    retries: 15

x-silo: &silo
  image: lockactors-silo
  build:
    context: .
    dockerfile: deploy/docker/Dockerfile
    target: silo
    args:
      REGISTRY: ${REGISTRY:-}
  environment:
    LOCKACTORS_AUTH__KEYS: ${COMPOSE_KEY_LINE:?is the second line of 'lockctl key new'; see docker-compose.yml}
    LOCKACTORS_STORE__KIND: redlock
    LOCKACTORS_STORE__MASTERS: redis-1:6379,redis-2:6379,redis-3:6379,redis-4:6379,redis-5:6379
    LOCKACTORS_STORE__YOUNGMASTERS: allow
    LOCKACTORS_SILO__CLUSTERID: compose
    LOCKACTORS_SILO__CLUSTERING: redis
    LOCKACTORS_SILO__REDIS: redis-1:6379,abortConnect=false
    LOCKACTORS_DRAIN__TIMEOUT: 30s
  networks: [redis, silos]
  restart: unless-stopped
  # This is longer than a graceful shutdown may take.
  stop_grace_period: 40s
  depends_on:
    redis-1: { condition: service_healthy }
    redis-2: { condition: service_healthy }
    redis-3: { condition: service_healthy }
    redis-4: { condition: service_healthy }
    redis-5: { condition: service_healthy }

services:
  redis-1: { <<: *redis, volumes: ["redis-1:/data"] }
  redis-2: { <<: *redis, volumes: ["redis-2:/data"] }
  redis-3: { <<: *redis, volumes: ["redis-3:/data"] }
  redis-4: { <<: *redis, volumes: ["redis-4:/data"] }
  redis-5: { <<: *redis, volumes: ["redis-5:/data"] }

  silo-1: { <<: *silo, ports: ["127.0.0.1:8080:8080"] }
  silo-2: { <<: *silo, ports: ["127.0.0.1:8081:8080"] }
  silo-3: { <<: *silo, ports: ["127.0.0.1:8082:8080"] }

  demo:
    image: lockactors-lockctl
    build:
      context: .
      dockerfile: deploy/docker/Dockerfile
      target: lockctl
      args:
        REGISTRY: ${REGISTRY:-}
    environment:
      LOCKACTORS_SERVER: http://silo-1:8080
      LOCKACTORS_API_KEY: ${COMPOSE_API_KEY:?is the first line of 'lockctl key new'; see docker-compose.yml}
    # The client takes one lock in a loop, so that the dashboard has something to show.
    entrypoint: ["bash", "-c"]
    command: ["while true; do dotnet /app/lockctl.dll run demo/nightly -- sleep 3; sleep 1; done"]
    init: true
    networks: [silos]
    restart: unless-stopped
    depends_on:
      silo-1: { condition: service_healthy }

networks:
  redis:
  silos:

volumes:
  redis-1:
  redis-2:
  redis-3:
  redis-4:
  redis-5:
