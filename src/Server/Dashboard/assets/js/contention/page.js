// The Contention page: where callers waited during a period, and for which holders.
import { card, empty, h, repaint, replace, skeleton, text } from "../dom.js";
import { full, minute } from "../format.js";
import { get, oneAtATime } from "../api.js";
import { listen } from "../live.js";
import { paintDetail } from "./detail.js";
import { familyTable } from "./families.js";
import { highlightRows } from "./highlights.js";
import { gapsOf } from "./sentences.js";
import { peakOf } from "./steps.js";
import { hrefOfView, lastOccurrence, LENGTHS, pathOfReport, periodOf, readView } from "./view.js";

const REFRESH = 15000;
const PERIOD = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short", hour: "2-digit", minute: "2-digit" });

export function contentionPage(main, query) {
  const stop = new AbortController();
  const view = readView(query);
  const parts = reportParts(family => choose({ family: family.name }));

  // Periods are in the server's time, from which the browser's clock may differ.
  let skew = null;
  const now = () => Date.now() + (skew ?? 0);
  const read = period => get(pathOfReport(period, view.prefix), stop.signal);
  const refresh = oneAtATime(async () => {
    if (document.hidden) return;
    try {
      skew ??= Date.parse((await get("v1/overview", stop.signal)).at) - Date.now();
      const report = await read(periodOf(view, now()));
      const family = familyIn(report, view.family) ?? report.families[0];
      const peak = family && peakOf(report, family);

      // The report is worth showing without its peak, which may just have left the history.
      if (peak) peak.family = await read(peak).then(step => familyIn(step, family.name), () => null);
      parts.paint(report, family, peak);
    } catch (error) {
      if (error.status) parts.showInstead("This period cannot be shown", error.message);
    }
  });
  const choose = change => {
    history.replaceState(null, "", hrefOfView(Object.assign(view, change)));
    refresh();
  };

  main.append(parts.head, filters(view, choose, now), parts.body);
  refresh();
  const timer = setInterval(refresh, REFRESH);
  document.addEventListener("visibilitychange", refresh, { signal: stop.signal });
  addEventListener("resize", parts.redraw, { signal: stop.signal });

  // The stream only keeps the header's connection state current.
  const closeEvents = listen("kinds=lost", () => {});
  return () => {
    stop.abort();
    clearInterval(timer);
    closeEvents();
  };
}

const familyIn = (report, name) => report.families.find(family => family.name === name);

function filters(view, choose, now) {
  const length = h("select", { "aria-label": "Period", onchange: () => choose({ minutes: Number(length.value) }) },
    LENGTHS.map(([minutes, label]) => h("option", { value: minutes, selected: minutes === view.minutes }, label)));
  const chooseTime = () => {
    time.hidden = anchor.value === "now";
    choose({ around: time.hidden || !time.value ? null : lastOccurrence(time.value, now()) });
  };
  const anchor = h("select", { "aria-label": "When", onchange: chooseTime },
    h("option", { value: "now" }, "until now"),
    h("option", { value: "around", selected: Boolean(view.around) }, "around a time"));
  const time = h("input", {
    type: "time", "aria-label": "Time of day", hidden: !view.around, value: view.around && minute(view.around),
    onchange: chooseTime,
  });
  const prefix = h("input", {
    type: "search", id: "prefix", placeholder: "Families that begin with", "aria-label": "Families that begin with",
    autocomplete: "off", spellcheck: "false", maxlength: 512, value: view.prefix,
    oninput: () => choose({ prefix: prefix.value }),
  });
  return h("div", { class: "filters", role: "search" }, length, anchor, time, prefix);
}

function reportParts(onSelect) {
  const period = h("span", { class: "muted", id: "period" });
  const complete = h("span", { class: "end muted small", id: "complete" });
  const missing = h("p", { class: "card problems", id: "missing", hidden: true });
  const highlights = h("ul", { class: "list highlights" });
  const standsOut = Object.assign(card("What stands out", null, highlights), { hidden: true });
  const families = h("section", { class: "card families", "aria-label": "Key families" }, skeleton(160));
  const detail = h("div", { class: "stack family" });
  let drawDetail = () => {};
  const showInstead = (title, hint) => {
    standsOut.hidden = true;
    detail.hidden = true;
    replace(families, empty(title, hint));
  };
  return {
    head: h("div", { class: "head" }, h("h1", {}, "Contention"), period, complete),
    body: h("div", {}, missing, standsOut, families, detail),
    showInstead,
    redraw: () => drawDetail(),
    paint(report, family, peak) {
      text(period, PERIOD.formatRange(new Date(report.from), new Date(report.to)));
      text(complete, `complete since ${full(report.completeSince)}`);
      text(missing, gapsOf(report));
      missing.hidden = !missing.textContent;
      if (!family) {
        showInstead("No lock use is recorded", "Choose another period, or a shorter prefix.");
        return;
      }

      repaint(highlights, highlightRows(report));
      standsOut.hidden = !highlights.firstChild;
      repaint(families, familyTable(report.families, family, onSelect));
      detail.hidden = false;
      drawDetail = () => paintDetail(detail, report, family, peak);
      drawDetail();
    },
  };
}
