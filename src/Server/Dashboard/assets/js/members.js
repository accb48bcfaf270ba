// A card for each silo, with its busiest lock grains.
import { h, rearrange, skeleton, text } from "./dom.js";
import { ago, endpointOf, full, holderOf, isSilo, number, shown, stateOf } from "./format.js";
import { hrefOf } from "./feed.js";
import { adviceFor } from "./silos.js";
import { hrefOfMember } from "./view.js";

const MOST = 5;

// Cards and rows are reused, so that a link keeps the focus across a refresh.
export function memberCards() {
  const element = h("div", { class: "grid members", id: "members" }, skeleton(140));
  let cards = new Map();
  return {
    element,
    paint(members, page) {
      cards = new Map(members.map(member => [member.address, cards.get(member.address) ?? memberCard(member)]));
      const isWhole = page && page.next === undefined && !page.unreachable?.length;
      for (const member of members) {
        const locks = page?.locks.filter(lock => lock.member === member.address) ?? [];
        cards.get(member.address).paint(isWhole && member.answered ? { ...member, ...countsOf(locks) } : member, locks);
      }

      rearrange(element, [...cards.values()].map(card => card.element));
    },
  };
}

// A silo's own counts are from another moment than the list, and would contradict it.
const countsOf = locks => ({
  held: locks.filter(lock => lock.holder).length, waiting: locks.reduce((sum, lock) => sum + lock.waiterCount, 0),
});

function memberCard({ name, address }) {
  const status = h("span", { class: "pill" });
  const [held, waiting, started] = [h("dd"), h("dd"), h("dd")];
  const [standbyLabel, standby] = [h("dt", {}, "Standby"), h("dd", { class: "standby" })];
  const advice = h("p", { class: "advice" });
  const list = h("ul", { class: "list grains" });
  const all = h("a", { class: "small all", href: hrefOfMember(address) },
    isSilo(address) ? "All lock grains in use on this silo" : "All locks of this process");
  const element = h("section", { class: "card member", "aria-label": name },
    h("header", {}, h("h3", { title: name }, name), status),
    advice,
    h("dl", { class: "facts" },
      h("dt", {}, "Address"), h("dd", { class: "mono", title: address }, endpointOf(address)),
      h("dt", {}, "Locks held"), held, h("dt", {}, "Waiters"), waiting, h("dt", {}, "Started"), started,
      standbyLabel, standby),
    all, list);
  return {
    element,
    paint(member, locks) {
      element.dataset.tone = status.dataset.state = member.answered ? "up" : member.isReplaced ? "" : "bad";
      text(status, member.isReplaced ? "Dead, replaced"
        : !member.answered && member.status === "Active" ? "No answer" : member.status);
      text(advice, adviceFor(member));
      advice.hidden = !advice.textContent;
      text(held, member.held === undefined ? "–" : number(member.held));
      text(waiting, member.waiting === undefined ? "–" : number(member.waiting));
      text(started, member.since ? ago(member.since) : "–");
      started.title = member.since ? full(member.since) : "";
      standbyLabel.hidden = standby.hidden = member.isStandbyReady === undefined;
      text(standby, member.isStandbyReady ? "Ready" : `No, because ${member.whyNoStandby}`);
      all.hidden = list.hidden = !member.answered;
      const busiest = locks.sort((a, b) => b.waiterCount - a.waiterCount).slice(0, MOST);
      const known = new Map([...list.children].map(row => [row.dataset.key, row]));
      rearrange(list, busiest.map(lock => fill(known.get(lock.key) ?? lockRow(lock.key), lock)));
    },
  };
}

function lockRow(key) {
  return h("li", { "data-key": key }, h("a", { href: hrefOf(key), title: shown(key) },
    h("span", { class: "mono ellipsis" }, shown(key)), h("span", { class: "waits" }),
    h("span", { class: "who small muted ellipsis" })));
}

function fill(row, lock) {
  text(row.querySelector(".waits"), lock.waiterCount > 0 ? `${number(lock.waiterCount)} waiting` : "");
  text(row.querySelector(".who"), lock.holder ? `held by ${holderOf(lock)}` : stateOf(lock)[0]);
  return row;
}
