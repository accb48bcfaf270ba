// The table of key families. Their small charts share one scale, so that they can be compared.
import { h, s } from "../dom.js";
import { number, span } from "../format.js";
import { nameOf } from "./sentences.js";
import { table } from "./table.js";

const percentiles = ({ count, p50Ms, p99Ms }) => count > 0 ? `${span(p50Ms)} / ${span(p99Ms)}` : "–";
export const failures = count => h("span", { class: count > 0 ? "failed" : "muted" }, number(count));

export function familyTable(families, selected, onSelect) {
  const highest = Math.max(1, ...families.flatMap(family => family.points.map(point => point.timeWaitedMs)));
  const button = family => h("button", {
    type: "button", class: "mono", "aria-pressed": String(family === selected), onclick: () => onSelect(family),
  }, nameOf(family));
  return table("families", [
    ["Key family", "name", button],
    ["Waiting over time", "trend", family => sparkline(family.points, highest)],
    ["Time waited", "num", family => h("b", {}, span(family.timeWaitedMs))],
    ["Wait p50 / p99", "num", family => percentiles(family.allWaits ?? family.wait)],
    ["Hold p50 / p99", "num", family => percentiles(family.hold)],
    ["Grants", "num", family => number(family.grants)],
    ["Timeouts", "num", family => failures(family.timeouts)],
    ["Failed", "num", ({ failures: of }) =>
      of ? failures(of.storeUnavailable + of.siloUnavailable + of.overloaded + of.rejected) : "–"],
    ["Refused", "num", ({ failures: of }) => of ? number(of.refused) : "–"],
    ["Losses", "num", family => failures(family.losses)],
  ], families);
}

function sparkline(points, highest) {
  const columns = points.map(({ timeWaitedMs }, at) => {
    const height = Math.max(.05, timeWaitedMs / highest);
    return timeWaitedMs > 0 && s("rect", { x: at + .1, width: .8, y: 1 - height, height });
  });
  return s("svg", { viewBox: `0 0 ${points.length} 1`, preserveAspectRatio: "none", "aria-hidden": "true" }, columns);
}
