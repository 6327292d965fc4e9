// The life of an installed system, in order: each step stands on those before. Started by tests/installed/run.
// PARIKSHA_STEPS, a regular expression, chooses among the steps after the installation.
import assert from "node:assert/strict";

import { theAutomaticBackup, theMountsOfACoordinator, theMountsOfOnePc } from "./backup.mjs";
import { notTyped } from "./guide.mjs";
import * as https from "./https.mjs";
import * as install from "./install.mjs";
import * as onePc from "./one-pc.mjs";
import { begin, neverFired, theNetwork } from "./outside.mjs";
import * as portal from "./portal.mjs";
import * as recover from "./recover.mjs";
import * as upgrade from "./upgrade.mjs";

function allWasTried() {
  assert.deepEqual(notTyped(), [], "commands of the guide that no step typed");
  assert.deepEqual(neverFired(), [], "alarms that no step caused");
}

const installation = [
  theNetwork, begin, install.theCentre, install.aDistrict, install.anOfficeWithoutUdp, install.anOfficeWhereAllIsWrong, install.monitoring, install.enrol,
];
const college = [
  onePc.onePcIsInstalled, onePc.onePcGetsAnotherAddress, onePc.onePcReboots, onePc.onePcGetsASecond, onePc.onePcGetsASecondOfficer, onePc.onePcIsLost,
  onePc.onePcIsUpgradedFromFormat5, onePc.onePcIsUpgradedFromTheNewest, onePc.aNodeBesideACoordinator, theMountsOfOnePc,
];
const life = [
  install.unitsAreHardened, install.capacity, install.theTimeZone, install.drills,
  https.byAcme, https.inTheBrowser, https.byOtherWays,
  recover.nodesAndLines, recover.disksAndTheWatchdog, recover.bundlesAndTheDashboard, recover.anExamWithoutALine,
  recover.aClockAtTheCentre, recover.aSlowLineAtTheCentre, theAutomaticBackup, theMountsOfACoordinator,
  recover.aNodeIsStolen, recover.coordinatorsAreLost, recover.allAreLost, recover.aDiskIsCopied,
  portal.portalWithHttps, portal.portalShowsAResult, portal.portalBehindNginx, portal.portalWithoutALine, portal.portalAlarms, portal.portalIsLost,
  upgrade.fromTheOldestPackages, upgrade.fromThePackagesOfFormat4, upgrade.fromThePackagesOfFormat5, upgrade.fromTheNewestPackages,
  upgrade.fromAnInstallationByHand, ...college, allWasTried,
];

const chosen = new RegExp(process.env.PARIKSHA_STEPS ?? "", "u");
let failed = 0;
const [needed, further] = process.argv.includes("--one-pc") ? [[theNetwork, ...college], []] : [installation, life];
for (const step of [...needed, ...further.filter(({ name }) => chosen.test(name))]) {
  const began = performance.now();
  try {
    const { skipped } = await step() ?? {};
    console.log(skipped ? `SKIPPED ${step.name}: ${skipped}` : `passed ${step.name} (${Math.round((performance.now() - began) / 1000)} s)`);
  } catch (error) {
    failed++;
    console.log(`FAILED ${step.name}: ${error.stack}`);
    if (needed.includes(step)) break;
  }
}
process.exit(failed > 0 ? 1 : 0);
