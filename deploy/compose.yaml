# A real installation on one host: the main server's three machines, a district's two exam servers, and a portal.
# Put your values for the ${…} into a file .env beside this one BEFORE the first `docker compose up`.
# docs/operating/containers.md explains them. `docker compose down --volumes` deletes every exam.
name: pariksha

x-container: &container
  image: ${PARIKSHA_IMAGE:-localhost/pariksha:0.9.0}
  read_only: true
  tmpfs: ["/tmp:mode=1777"]
  cap_drop: [ALL]
  security_opt: [no-new-privileges]

x-server: &server
  <<: *container
  restart: unless-stopped
  stop_grace_period: 1m
  # Lets a server listen at port 443 without root.
  sysctls: { net.ipv4.ip_unprivileged_port_start: 443 }
  # The image has the same check, but the OCI format does not oblige an engine to read it.
  healthcheck: { test: [CMD, pariksha, container, health], interval: 10s, start_period: 5m }

x-urls:
  - &console https://console.${PARIKSHA_DOMAIN:-pariksha.localhost}:7501
  - &results https://results.${PARIKSHA_DOMAIN:-pariksha.localhost}:8440

services:
  main-1:
    <<: *server
    command: [main-server]
    environment: { PARIKSHA_HOST: main-1, PARIKSHA_URL: *console }
    volumes: ["main-1:/data", "key:/run/secrets:ro"]
    ports: ["7500:7500", "7501:7501"]

  main-2:
    <<: *server
    command: [main-server]
    environment: { PARIKSHA_HOST: main-2, PARIKSHA_URL: *console }
    volumes: ["main-2:/data", "key:/run/secrets:ro"]
    ports: ["7510:7500", "7511:7501"]

  main-3:
    <<: *server
    command: [main-server]
    environment: { PARIKSHA_HOST: main-3, PARIKSHA_URL: *console }
    volumes: ["main-3:/data", "key:/run/secrets:ro"]
    ports: ["7520:7500", "7521:7501"]

  # Each of the next three listens at the port of its address, and has that address's name inside the network too.
  exam-1:
    <<: *server
    command: [exam-server]
    environment:
      PARIKSHA_HOST: exam-1
      PARIKSHA_URL: https://exam-1.${PARIKSHA_DOMAIN:-pariksha.localhost}:8441
    volumes: ["exam-1:/data"]
    ports: ["8441:8441"]
    networks:
      default: { aliases: ["exam-1.${PARIKSHA_DOMAIN:-pariksha.localhost}"] }

  exam-2:
    <<: *server
    command: [exam-server]
    environment:
      PARIKSHA_HOST: exam-2
      PARIKSHA_URL: https://exam-2.${PARIKSHA_DOMAIN:-pariksha.localhost}:8442
    volumes: ["exam-2:/data"]
    ports: ["8442:8442"]
    networks:
      default: { aliases: ["exam-2.${PARIKSHA_DOMAIN:-pariksha.localhost}"] }

  portal:
    <<: *server
    command: [portal]
    environment: { PARIKSHA_URL: *results }
    volumes: ["portal:/data"]
    ports: ["8440:8440"]
    networks:
      default: { aliases: ["results.${PARIKSHA_DOMAIN:-pariksha.localhost}"] }

  # Founds the installation, invites the servers, prints the first officers' links, and ends.
  setup:
    <<: *container
    command: [setup]
    environment:
      PARIKSHA_NAME: ${PARIKSHA_NAME:-Pariksha}
      PARIKSHA_ZONE: ${PARIKSHA_ZONE:-Asia/Kolkata}
      PARIKSHA_OFFICERS: ${PARIKSHA_OFFICERS:-controller,secretary}
      PARIKSHA_DISTRICT: ${PARIKSHA_DISTRICT:-Campus}
      PARIKSHA_URL: *console
      PARIKSHA_RESULTS_URL: *results
      PARIKSHA_RESULTS_TRUSTED: ${PARIKSHA_RESULTS_TRUSTED:-false}
    volumes:
      - key:/run/secrets
      - operator:/operator
      - main-1:/servers/main/main-1
      - main-2:/servers/main/main-2
      - main-3:/servers/main/main-3
      - exam-1:/servers/exam/exam-1
      - exam-2:/servers/exam/exam-2
      - portal:/servers/portal
    # The links are secret, so they go to the terminal and into no log.
    logging: { driver: none }

  # docker compose run --rm ctl status
  ctl:
    <<: *container
    profiles: [ctl]
    entrypoint: [parikshactl]
    volumes: ["operator:/operator"]
    logging: { driver: none }

volumes:
  key:
  operator:
  main-1:
  main-2:
  main-3:
  exam-1:
  exam-2:
  portal:
