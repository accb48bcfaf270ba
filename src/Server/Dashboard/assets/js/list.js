// All locks in use, page by page.
import { get } from "./api.js";
import { empty } from "./dom.js";
import { number, span } from "./format.js";

const PAGE = 1000;
const MOST = 50000;

// The list has in `gaps` what it lacks, in words; nothing when it is whole.
export async function loadAll(signal, onFirst, filter = "") {
  const found = [];
  const silent = new Set();
  let after = "";
  let store = {};
  let unlisted = 0;
  while (after !== undefined && found.length < MOST) {
    const page = await get(`v1/locks?limit=${PAGE}&after=${encodeURIComponent(after)}${filter}`, signal);
    const at = performance.now();
    for (const lock of page.locks) found.push(Object.assign(lock, { at }));
    for (const member of page.unreachable ?? []) silent.add(member);
    store = { problem: store.problem ?? page.storeProblem, age: after === "" ? page.storeScanAgeMs : store.age };
    unlisted = page.unlistedKeys ?? 0;
    if (after === "" && page.next !== undefined) onFirst?.([...found]);
    after = page.next;
  }

  const gaps = [
    silent.size > 0
      && `no answer from ${[...silent].join(", ")}, whose locks are missing unless a standby has loaded them`,
    store.problem && `locks of other processes are missing: ${store.problem}`,
    unlisted > 0 && `third-party keys that are not listed, because their names are not valid lock keys: ${unlisted}`,
    store.age >= 1000 && `locks that other processes took in the last ${span(store.age)} may be missing`,
    after !== undefined && `only the first ${number(MOST)} locks`,
  ];
  return Object.assign(found, { gaps: gaps.filter(Boolean).join("; ") });
}

// What to say when there is nothing to show.
export const emptyList = (gaps, includesStore) => gaps
  ? empty("No lock to show", `${gaps[0].toUpperCase()}${gaps.slice(1)}.`)
  : empty("No lock is in use", "Locks show up here as soon as a client takes one."
    + (includesStore ? "" : " For applications that use the same Redis or file directly,"
      + " choose Include other processes on the Locks page."));

// A long list is asked for less often.
export const pauseFor = locks => Math.min(10000, Math.max(2000, locks.length));
