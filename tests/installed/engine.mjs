// A Docker daemon of the test's own, and deploy/compose.yaml in it.
import { mkdirSync, writeFileSync } from "node:fs";

import { WORK, eventually, run, serve, sh } from "./shell.mjs";

export const MAINS = ["main-1", "main-2", "main-3"];
export const SERVERS = [...MAINS, "exam-1", "exam-2", "portal"];
/** The folder that `ctl` works in. */
export const DESK = `${WORK}/desk`;

/** Starts the engine, and loads the image as a user would. */
export async function theEngine() {
  for (const name of Object.keys(process.env).filter((one) => /^(?:DOCKER|COMPOSE|PARIKSHA)_/u.test(one))) delete process.env[name];
  Object.assign(process.env, {
    DOCKER_HOST: "unix:///run/engine.sock",
    DOCKER_CONFIG: `${WORK}/client`,
    COMPOSE_FILE: `${WORK}/release/compose.yaml`,
  });
  mkdirSync(DESK);
  await sh(`ip link set lo up; mount -t tmpfs run /run; chown 7400 ${DESK}`);
  writeFileSync(`${WORK}/daemon.json`, JSON.stringify({ "data-root": `${WORK}/store`, "deprecated-key-path": `${WORK}/key.json` }));
  serve(`exec dockerd --config-file ${WORK}/daemon.json --host $DOCKER_HOST`);
  const version = await eventually(() => sh("docker version --format '{{.Server.Version}}'"), 60);
  console.log(`  Docker ${version}; ${await sh(`docker load --input ${WORK}/release/*.oci.tar`)}`);
}

/** @param {string} words @returns {Promise<string>} what the command printed, which must succeed */
export const compose = (words) => sh(`docker-compose ${words}`);

/** @param {string} words @param {string} [input] */
export const tryCompose = (words, input) => run(["bash", "-c", `docker-compose ${words}`], input);

/** Runs `parikshactl` in its container. @param {string} words @param {string} [input] */
export const tryCtl = (words, input) => tryCompose(`--progress quiet run --rm -T --volume ${DESK}:/desk --workdir /desk ctl ${words}`, input);

/** @param {string} service */
export const inspect = async (service) => JSON.parse(await sh(`docker inspect pariksha-${service}-1`))[0];

/** @param {string} name @returns {Promise<string>} the volume's folder on the host */
export const volume = (name) => sh(`docker volume inspect --format '{{.Mountpoint}}' pariksha_${name}`);

/** Waits until the services pass their health checks. @param {string[]} services */
export async function healthy(services = SERVERS) {
  for (const service of services) {
    await eventually(async () => {
      await compose(`exec -T ${service} pariksha container health`);
      const { State } = await inspect(service);
      if (State.Health.Status !== "healthy") throw new Error(`${service} is ${State.Health.Status}`);
    });
  }
}

/** Deletes the services' volumes, as the manual says. @param {string[]} services */
export async function lose(services) {
  await compose(`rm --stop --force setup ${services.join(" ")}`);
  await sh(`docker volume rm ${services.map((service) => `pariksha_${service}`).join(" ")}`);
}
