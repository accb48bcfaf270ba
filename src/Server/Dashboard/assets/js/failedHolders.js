// The warning on a lock's page about holders on a silo that hangs or is dead.
import { get, oneAtATime, session } from "./api.js";
import { h, text } from "./dom.js";
import { clock, endpointOf, number, shown, span } from "./format.js";

const REFRESH = 2000;

const hasFailed = member => !member.answered && ["Active", "Dead"].includes(member.status);
const holdersOf = lock => lock?.holders ?? (lock?.holder ? [lock.holder] : []);
const nameOf = silo => `silo ${silo.name} (${endpointOf(silo.address)}), which ${
  silo.status === "Dead" ? "is dead" : "does not answer"}`;

// The lease store does not record a holder's silo, so any that has failed since the grant may have it.
function whereIs(holder, lock, failed) {
  if (holder.silo) {
    const silo = failed.find(member => member.address === holder.silo);
    return silo ? `is on ${nameOf(silo)}` : "";
  }

  const grantedAt = Date.now() - (performance.now() - lock.at) - holder.heldForMs;
  const silos = failed.filter(member => member.status !== "Dead" || Date.parse(member.declaredDeadAt) > grantedAt);
  return lock.heldElsewhere && silos.length > 0
    ? `has not renewed here, and may be on ${silos.map(nameOf).join(", or ")}` : "";
}

function warningFor(lock, failed, past) {
  const affected = holdersOf(lock).filter(holder => whereIs(holder, lock, failed));
  if (affected.length === 0) return "";
  const last = affected.reduce((one, other) => other.expiresInMs > one.expiresInMs ? other : one);
  const expiry = Date.now() - (performance.now() - lock.at) + last.expiresInMs;
  const left = span(Math.max(0, last.expiresInMs - past));
  return `The holder ${shown(last.name)} ${whereIs(last, lock, failed)}. `
    + `Unless it is renewed, its lease expires in ${left}, at ${clock(expiry)}.`
    + (affected.length > 1 ? ` It is the last of ${number(affected.length)} such holders to expire.` : "");
}

export function failedHoldersWarning(signal) {
  const element = h("p", { class: "card problems", id: "failed-holders", hidden: true });
  let failed = [];
  let askedAt = -Infinity;
  const ask = oneAtATime(async () => {
    try {
      if ((await session()).prefixes.length > 0) return;
      failed = (await get("v1/cluster", signal)).members.filter(hasFailed);
    } catch {
      failed = [];
    }
  });
  return {
    element,
    paint(lock, past) {
      const mayBeOnSilo = lock.heldElsewhere || holdersOf(lock).some(holder => holder.silo);
      if (mayBeOnSilo && !document.hidden && performance.now() - askedAt >= REFRESH) {
        askedAt = performance.now();
        ask();
      }

      const warning = warningFor(lock, failed, past);
      element.hidden = !warning;
      text(element, warning);
    },
  };
}
