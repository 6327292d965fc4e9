// The centre's container image: it is a well-formed OCI image, and its program runs on a read-only root with one volume and the key.
import assert from "node:assert/strict";

import { WORK, eventually, serve, sh } from "./shell.mjs";

export async function theImage() {
  const [image, data] = [`${WORK}/image`, "/var/lib/pariksha-coordinator"];
  await sh(`mkdir -p ${image}/{root,volume,key,backups}; cd ${image}; skopeo --insecure-policy copy -q oci-archive:$(ls ${WORK}/this/*.oci.tar) dir:copy
    tar -C root -xf copy/$(skopeo inspect --raw dir:copy | grep -o 'sha256:[0-9a-f]*' | tail -1 | cut -d: -f2)
    chown --reference root${data} volume key backups`);
  const { config } = JSON.parse(await sh(`skopeo inspect --config dir:${image}/copy`));
  assert.deepEqual(Object.keys(config.Volumes), [data]);
  await sh(`cd ${image}; mkdir root/run/secrets; mount --bind root root; mount -o remount,bind,ro root; mount -t proc proc root/proc
    mount --bind volume root${data}; mount --bind key root/run/secrets; mount --bind backups root/tmp`);
  const inside = (words) => `env -i ${config.Env.join(" ")} /usr/sbin/chroot --userspec ${config.User} ${image}/root ${config.Entrypoint} ${words}`;
  await sh(inside("init --cluster Boxed --link-address 127.0.0.1:7400 --ops-address 127.0.0.1:7500 --cluster-key /run/secrets/cluster.key"));
  const running = serve(`exec ${inside(config.Cmd.join(" "))}`);
  await sh(`dpkg-deb --extract ${WORK}/this/parikshactl_*.deb ${image}/ctl`);
  await eventually(() => sh(`${image}/ctl/usr/bin/parikshactl --context ${image}/volume/ops.json district add Boxed`));
  assert.match(await sh(inside("backup /tmp")), /restored as a check/u);
  running.kill();
}
