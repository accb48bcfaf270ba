import { card, h, text } from "./dom.js";
import { full, number, plural, span } from "./format.js";
import { get, keep, last, oneAtATime } from "./api.js";
import { attentionCard } from "./attention.js";
import { chart, drawArea, drawBars } from "./charts.js";
import { recentContentionCard } from "./contention/highlights.js";
import { feed } from "./feed.js";
import { loadAll, pauseFor } from "./list.js";
import { listen } from "./live.js";
import { problemsBanner } from "./problems.js";

const REFRESH = 2000;
const GRACE_PERIOD_PROLONGED = 1037;
const LOSSES = ["expired", "lost", "revoked"];
const FAILURES = [["timedOut", "timed out"], ["cancelled", "cancelled"], ["dropped", "dropped"], ["rejected", "rejected"]];

export function overviewPage(main) {
  const tiles = {
    held: tile("Locks held", "held"), waiting: tile("Requests waiting", "wait"),
    contended: tile("Locks contended", "", "for-prefixes"),
    rate: tile("Grants per second", "", "for-all"), losses: tile("Losses, last 5 minutes", "", "for-all"),
  };
  const grants = chart("Grants per second over the last five minutes");
  const lossChart = chart("Losses over the last five minutes");
  const events = feed(60);
  const since = h("span", { class: "muted small" });
  const losses = LOSSES.map(kind => h("a", { href: `#/events?kinds=${kind}` }));
  const failures = h("span", { class: "muted small", id: "failures" });
  const stop = new AbortController();
  const attention = attentionCard(stop.signal);
  let hasUncountedLosses = false;
  main.append(
    problemsBanner(stop.signal, problems => {
      hasUncountedLosses = problems.some(problem => problem.eventId === GRACE_PERIOD_PROLONGED);
      const known = last("v1/overview");
      if (known) paint(known);
    }),
    h("div", { class: "head" }, h("h1", {}, "Overview"), h("span", { class: "end" }, since)),
    h("div", { class: "grid tiles" }, Object.values(tiles).map(each => each.element)),
    recentContentionCard(stop.signal),
    h("div", { class: "grid wide" },
      h("div", { class: "stack for-all" },
        card("Grants per second", null, h("div", { class: "body" }, grants)),
        card("Losses: expired, lost, revoked", failures, h("div", { class: "body" }, lossChart))),
      h("div", { class: "stack" },
        attention.element,
        card("Events", h("span", { class: "small muted links" },
          h("a", { href: "#/events?kinds=timedOut,cancelled,dropped,rejected" }, "Failed requests"), " ",
          h("a", { href: "#/events" }, "All events")), events.list))));

  const paintTenant = overview => {
    tiles.held.set(number(overview.held), "");
    tiles.waiting.set(number(overview.waiting), "");
    tiles.contended.set(number(overview.contended), "");
    tiles.waiting.element.dataset.tone = overview.waiting > 0 ? "wait" : "";
    text(since, `only below ${overview.prefixes.join(", ")}${missing(overview)}`);
  };
  const paint = overview => {
    if (overview.prefixes) {
      paintTenant(overview);
      return;
    }

    tiles.held.set(number(overview.held), overview.contended
      ? `${plural(overview.contended, "lock")} contended` : "none contended");
    tiles.waiting.set(number(overview.waiting), overview.wait.count > 0
      ? `p99 wait ${span(overview.wait.p99Ms)}` : "p99 wait: no samples");
    tiles.rate.set(number(overview.grantsPerSecond), `${number(overview.grants)} in total`);
    const lately = overview.points.reduce((sum, point) => sum + point.losses, 0);
    tiles.losses.set(hasUncountedLosses && lately === 0 ? "–" : number(lately));
    LOSSES.forEach((kind, at) => text(losses[at],
      `${hasUncountedLosses && kind === "lost" ? "unknown number" : number(overview.losses[kind])} ${kind}`));
    if (!losses[0].isConnected) tiles.losses.fill(losses[0], ", ", losses[1], ", ", losses[2], " in total");
    text(failures, `failed requests in total: ${FAILURES.map(([kind, name]) =>
      `${number(overview.failures[kind])} ${name}`).join(", ")}`);
    tiles.losses.element.dataset.tone = lately > 0 ? "bad" : "";
    tiles.waiting.element.dataset.tone = overview.waiting > 0 ? "wait" : "";
    drawArea(grants, overview.points.map(point => point.grants));
    drawBars(lossChart, overview.points.map(point => point.losses));
    text(since, `since ${full(overview.since)}${missing(overview)}`);
  };
  const refresh = oneAtATime(async () => {
    if (document.hidden) return;
    try {
      const overview = await get("v1/overview", stop.signal);
      keep("v1/overview", overview);
      paint(overview);
    } catch (error) {
      if (error.status) text(since, error.message);
    }
  });
  let next = 0;
  const look = async () => {
    let pause = REFRESH;
    try {
      if (!document.hidden) {
        const locks = await loadAll(stop.signal);
        pause = pauseFor(locks);
        await attention.paint(locks);
      }
    } catch (error) {
      if (error.status) text(since, error.message);
    }

    if (!stop.signal.aborted) next = setTimeout(look, pause);
  };
  const known = last("v1/overview");
  if (known) paint(known);
  refresh();
  look();
  const timer = setInterval(refresh, REFRESH);
  const closeEvents = listen("tail=40", events.add);
  return () => {
    stop.abort();
    clearInterval(timer);
    clearTimeout(next);
    closeEvents();
    events.close();
  };
}

const missing = overview => overview.unreachable ? ` · no answer from ${overview.unreachable.join(", ")}` : "";

function tile(name, tone, scope = "") {
  const value = h("b", {}, "–");
  const more = h("span", { class: "muted small ellipsis" }, "\u00a0");
  return {
    element: h("section", { class: `card tile ${scope}`, "data-tone": tone, "aria-label": name },
      h("h2", {}, name), value, more),
    set(now, detail) {
      text(value, now);
      if (detail !== undefined) text(more, detail);
    },
    fill: (...parts) => more.replaceChildren(...parts),
  };
}
