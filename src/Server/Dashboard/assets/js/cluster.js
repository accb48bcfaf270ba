import { breakable, empty, h, replace, skeleton, text } from "./dom.js";
import { isSilo, number, span } from "./format.js";
import { get, oneAtATime, pathOf } from "./api.js";
import { findingsCard } from "./findings.js";
import { listen } from "./live.js";
import { memberCards } from "./members.js";

const REFRESH = 3000;

// The cards show the busiest locks and a few of the first, and link to the whole list.
const SAMPLE = 200;
const STORES = {
  none: "in memory", file: "a file", redis: "one Redis", redlock: "Redlock quorum", storage: "grain storage",
  unknown: "unknown",
};

export function clusterPage(main) {
  const stop = new AbortController();
  const summary = h("span", { class: "muted" }, "Loading");
  const trouble = h("span", { class: "pill", id: "trouble", "data-state": "bad", hidden: true });
  const link = h("a", { class: "button", href: "orleans", hidden: true }, "Orleans Dashboard");
  const cards = memberCards();
  const members = cards.element;
  const title = h("h2", { class: "section-title" }, "Lease store");
  const masters = h("div", { class: "grid members masters", id: "masters" }, skeleton(110));
  const findings = findingsCard();
  const limits = h("div", { class: "card limits", id: "limits", hidden: true });
  const version = h("span", { class: "muted small", id: "version" });
  main.append(
    h("div", { class: "head" }, h("h1", {}, "Cluster"), summary, trouble, h("span", { class: "end" }, version, link)),
    members, title, masters, findings.element, limits);
  get("v1/status", stop.signal).then(status => {
    text(version, `version ${status.version.split("+")[0]}`);
    version.title = status.version;
    link.hidden = !status.hasOrleansDashboard;
    limits.hidden = !status.limits;
    if (status.limits) replace(limits, limitFacts(status.limits));
  }).catch(() => {});
  const refresh = oneAtATime(async () => {
    if (document.hidden) return;
    try {
      // The silos are shown even if their locks cannot be listed.
      const [cluster, page] = await Promise.all([
        get("v1/cluster", stop.signal), get(`v1/locks?limit=${SAMPLE}`, stop.signal).catch(() => null)]);
      if (page?.next !== undefined) page.locks.push(...await busiestBeyond(page, cluster.members, stop.signal));
      const answered = cluster.members.filter(member => member.answered).length;
      const votes = cluster.masters.filter(master => master.votes).length;
      const all = cluster.members.filter(member => !member.isReplaced).length;
      const dead = cluster.members.filter(isDead).length;
      text(trouble, `${dead} dead`);
      trouble.hidden = dead === 0;
      const hasSilos = cluster.members.some(member => isSilo(member.address));
      text(summary, `${answered} of ${all} ${all !== 1 ? "silos" : hasSilos ? "silo" : "process"} reachable`);
      text(title, `Lease store: ${STORES[cluster.store] ?? cluster.store}${
        cluster.store === "redlock" ? `, ${votes} of ${cluster.masters.length} masters can vote` : ""}`);
      cards.paint(cluster.members, page);
      replace(masters, cluster.masters.length === 0
        ? h("div", { class: "card" }, cluster.store === "unknown"
          ? empty("No silo answered", "Only a silo knows where leases are kept.")
          : cluster.store === "none" ? empty("No lease store", "Leases are in memory, and are lost in a restart.")
          : empty("No details", "This lease store does not report its servers."))
        : cluster.masters.map(master => masterCard(master, cluster.store)));
      findings.paint(cluster.findings ?? []);
    } catch (error) {
      if (error.status) text(summary, error.status === 403 ? "" : error.message);
      if (error.status === 403) {
        title.hidden = masters.hidden = true;
        replace(members, h("div", { class: "card" }, empty("Not allowed for this API key", error.message)));
      }
    }
  });
  refresh();
  const timer = setInterval(refresh, REFRESH);
  const closeEvents = listen("kinds=lost", () => {});
  return () => {
    stop.abort();
    clearInterval(timer);
    closeEvents();
  };
}

async function busiestBeyond(page, members, signal) {
  const listed = new Set(page.locks.map(lock => lock.key));
  const answers = await Promise.allSettled(members.flatMap(member => (member.busiestKeys ?? [])
    .filter(key => !listed.has(key))
    .map(async key => ({ ...await get(pathOf(key), signal), member: member.address }))));
  return answers.map(answer => answer.value).filter(Boolean);
}

const isDead = member => !member.answered && member.status === "Dead" && !member.isReplaced;

function masterCard(master, store) {
  const isQuorum = store === "redlock";
  const tone = master.votes ? "up" : master.up ? "wait" : "bad";
  const name = master.votes ? (isQuorum ? "Can vote" : "Up")
    : !master.up ? "Down" : master.readOnly ? "Read-only" : master.catchingUp ? "Catching up" : "Recently restarted";
  // A master that catches up votes long before its wait is over.
  const wait = !isQuorum ? "Grants resume in" : master.catchingUp ? "Can vote within" : "Can vote in";
  return h("section", { class: "card member", "data-tone": tone, "aria-label": master.endPoint },
    h("header", {}, h("h3", { class: "mono", title: master.endPoint }, breakable(master.endPoint)),
      h("span", { class: "pill", "data-state": tone }, name)),
    h("dl", { class: "facts" },
      h("dt", {}, "Latency"), h("dd", {}, span(master.latencyMs)),
      store === "file" ? null : [h("dt", {}, "Uptime"), h("dd", {}, span(master.runTimeMs))],
      master.votesInMs ? [h("dt", {}, wait), h("dd", {}, span(master.votesInMs))] : null));
}

function limitFacts(limits) {
  const facts = [
    ["Time to live", `${span(limits.minTtlMs)} to ${span(limits.maxTtlMs)}`],
    ["Waiters for one lock", number(limits.maxWaiters)], ["Re-entrant holds of one lock", number(limits.maxHolds)],
    ["Fencing tokens that one lease may reserve", number(limits.maxTokenBlock)],
    ["Time to confirm a grant", span(limits.confirmWindowMs)],
    ["A disconnected waiter is dropped after", span(limits.livenessWindowMs)],
    ["Lock delay after an expiry", limits.lockDelayMs > 0 ? span(limits.lockDelayMs) : "none"],
  ];
  return [h("header", {}, h("h2", {}, "Limits")),
    h("dl", { class: "facts body" }, facts.map(([name, value]) => [h("dt", {}, name), h("dd", {}, value)]).flat())];
}
