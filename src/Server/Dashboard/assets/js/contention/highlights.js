// What stands out in a report: failed requests, holds that blocked other callers, and holds that became slow.
import { card, h, repaint } from "../dom.js";
import { minute } from "../format.js";
import { get, oneAtATime } from "../api.js";
import { causeOf, gapsOf, incidentOf, problemOf, slowdownOf } from "./sentences.js";
import { hrefOfView, LENGTHS, MINUTE } from "./view.js";

const MOST = 4;
const REFRESH = 30000;
const LONG_HOLD_MS = 2000;
const MUCH_WAITING_MS = 10000;

// A failed request weighs as much as a second of waiting.
const FAILURE_MS = 1000;
const LABELS = { saturated: "Saturated", timeouts: "Timeouts", rejected: "Rejected" };

// ContentionIncident.IsSerious has the same rule.
const isSerious = incident =>
  incident.heldForMs >= LONG_HOLD_MS && (incident.failed > 0 || incident.waitCausedMs >= MUCH_WAITING_MS);

function* highlightsOf(report, family) {
  const incident = family.incidents.find(isSerious);
  if (incident) {
    const from = Date.parse(incident.at);
    yield {
      family, from, to: from + incident.heldForMs, lostMs: incident.waitCausedMs + incident.failed * FAILURE_MS,
      label: "Blocked", tone: "bad", words: incidentOf(incident),
    };
  }

  for (const problem of family.problems ?? []) {
    yield {
      family, from: Date.parse(problem.from), to: Date.parse(problem.to), lostMs: problem.failed * FAILURE_MS,
      label: LABELS[problem.kind] ?? "Unavailable", tone: "bad", words: problemOf(report, family, problem),
    };
  }

  if (family.slowdown) {
    const { from, to, holds, meanHoldMs, usualHoldMs } = family.slowdown;
    yield {
      family, from: Date.parse(from), to: Date.parse(to), lostMs: holds * (meanHoldMs - usualHoldMs),
      label: "Slower", tone: "wait", words: slowdownOf(report, family),
    };
  }
}

// The link's period includes enough of the time before and after for a comparison.
function row({ family, from, to, label, tone, words }, stepMs) {
  const shortest = Math.max(3 * (to - from), 10 * stepMs);
  const [minutes] = LENGTHS.find(([length]) => length * MINUTE >= shortest) ?? LENGTHS.at(-1);
  return h("li", {}, h("a", { href: hrefOfView({ minutes, around: (from + to) / 2, family: family.name }) },
    h("span", { class: "pill", "data-state": tone }, label),
    h("time", { class: "muted" }, `${minute(from)}–${minute(to)}`),
    h("span", { class: "sentence" }, words)));
}

// The latest highlight is always shown, so that worse ones of the past do not hide a current outage.
export function highlightRows(report) {
  const all = report.families.flatMap(family => [...highlightsOf(report, family)]).sort((a, b) => b.lostMs - a.lostMs);
  const [latest] = [...all].sort((a, b) => b.to - a.to);
  return all.filter((highlight, rank) => rank < MOST || highlight === latest).sort((a, b) => a.from - b.from)
    .map(highlight => row(highlight, report.stepMs));
}

export function recentContentionCard(signal) {
  const note = (...words) => h("li", { class: "sentence note" }, ...words);
  const list = h("ul", { class: "list highlights" }, note("Loading"));
  const refresh = oneAtATime(async () => {
    if (document.hidden) return;
    try {
      const report = await get("v1/contention", signal);
      const rows = highlightRows(report);
      const gaps = gapsOf(report);
      if (gaps) rows.push(note(gaps));
      repaint(list, rows.length > 0 ? rows : note("Nothing stands out. ", report.families.map(causeOf)[0]));
    } catch (error) {
      repaint(list, note(error.status ? error.message : "The server does not answer."));
    }
  });
  const timer = setInterval(refresh, REFRESH);
  signal.addEventListener("abort", () => clearInterval(timer));
  document.addEventListener("visibilitychange", refresh, { signal });
  refresh();
  return card("Contention in the last hour",
    h("a", { class: "small muted", href: "#/contention?minutes=1440" }, "Last 24 hours"), list);
}
