# One association in containers (docs/operations/container.md). Its settings are in .env.
name: klubba

x-klubba: &klubba
  image: localhost/klubba
  pull_policy: never
  env_file: .env
  environment:
    KLUBBA_ENV: production
    KLUBBA_URL: ${KLUBBA_URL:?Write KLUBBA_URL in .env}
    SECRET_KEY: ${SECRET_KEY:?Write SECRET_KEY in .env}
    DATABASE_URL: postgresql://klubba:${POSTGRES_PASSWORD:?Write POSTGRES_PASSWORD in .env}@database/klubba
    KLUBBA_HOME: /var/lib/klubba
    KLUBBA_PROXIES: "1"
    PORT: "8000"
  volumes:
    - data:/var/lib/klubba
  init: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 30s

services:
  database:
    image: postgres:${POSTGRES_VERSION:-15} # the version that made the volume, and no newer than the pg_dump in Klubba's image
    environment:
      POSTGRES_USER: klubba
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?Write POSTGRES_PASSWORD in .env}
    volumes:
      - database:/var/lib/postgresql/data
    healthcheck:
      test: [CMD, pg_isready, --host, 127.0.0.1, --username, klubba]
      interval: 5s
      retries: 20
    restart: unless-stopped

  upgrade:
    <<: *klubba
    build: { context: ., dockerfile: Containerfile }
    command: [db, upgrade]
    depends_on:
      database: { condition: service_healthy }

  web:
    <<: *klubba
    command: [web]
    ports: ["127.0.0.1:8000:8000"]
    depends_on:
      upgrade: { condition: service_completed_successfully }
    restart: unless-stopped

  worker:
    <<: *klubba
    command: [worker]
    depends_on:
      upgrade: { condition: service_completed_successfully }
    restart: unless-stopped

volumes:
  data:
  database:
