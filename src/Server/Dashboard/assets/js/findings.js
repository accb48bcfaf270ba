// The findings of the store check, the most serious first.
import { h, replace } from "./dom.js";

const LEVELS = ["error", "warning", "unknown", "info"];
const TONES = { error: "bad", warning: "wait", unknown: "unknown", info: "up" };

export function findingsCard() {
  const list = h("ul", { class: "list" });
  const element = h("section", { class: "card findings", id: "findings", "aria-label": "Store check", hidden: true },
    h("header", {}, h("h2", {}, "Store check")), list);
  let shown = "";
  const paint = findings => {
    // An unchanged list keeps the text that the user has selected.
    const now = JSON.stringify(findings);
    if (now === shown) return;
    shown = now;
    element.hidden = findings.length === 0;
    replace(list, LEVELS.flatMap(level => findings.filter(finding => finding.level === level)).map(row));
  };
  return { element, paint };
}

const row = finding => h("li", {},
  h("span", { class: "pill", "data-state": TONES[finding.level] }, finding.level),
  h("b", {}, finding.subject), h("p", {}, finding.message));
