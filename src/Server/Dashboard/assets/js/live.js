// Events as they happen. The browser connects again by itself and names the last event that it saw.
import { get, isSignedOut, onReach, SIGNED_OUT } from "./api.js";
import { h, replace } from "./dom.js";

export const KINDS = ["granted", "reentered", "released", "restored", "queued", "timedOut", "cancelled", "dropped",
  "rejected", "expired", "revoked", "lost"];

// How long a stream that has ended may take to reopen, before the page counts as disconnected.
const RECONNECT = 2500;

let state = "connecting";
let since = Date.now();

export const isDown = () => state === "down" || state === "signedOut";

export function show(next) {
  const shown = isSignedOut() ? "signedOut" : next;
  if (shown === state) return;
  state = shown;
  since = Date.now();
  paint();
}

function paint() {
  const pill = document.getElementById("connection");
  const banner = document.getElementById("banner");
  const names = { live: "Live", connecting: "Connecting", down: "Disconnected", signedOut: "Signed out" };
  pill.dataset.state = document.documentElement.dataset.connection = isDown() ? "down" : state;
  pill.textContent = names[state];
  banner.hidden = !isDown();
  if (state === "down") {
    const time = new Date(since).toLocaleTimeString("en-GB");
    banner.textContent = `Disconnected since ${time}. The data shown is out of date. Reconnecting.`;
  } else if (state === "signedOut") {
    replace(banner, `${SIGNED_OUT} The data shown is out of date. `,
      h("button", { type: "button", id: "sign-in", onclick: () => location.reload() }, "Sign in again"));
  }
}

let current = null;
let reopen = null;
onReach(reached => {
  // A user who has signed out in another tab must not go on receiving events.
  if (isSignedOut() && state !== "signedOut") reopen?.();
  if (!reached || isSignedOut()) show("down");
  else if (current?.readyState === EventSource.OPEN) show("live");
  else if (state === "signedOut") reopen?.();
});

// Opens a stream; returns what closes it. A stream that the server refused is opened anew. A hidden page has
// none: over HTTP/1.1 browsers have six connections for all tabs, and so many streams would leave none for requests.
export function listen(query, onEvent) {
  let source = null;
  let timer = 0;
  let lastId = "";
  let wasHidden = false;
  const open = () => {
    if (document.hidden || isSignedOut()) {
      wasHidden = true;
      return;
    }

    const after = lastId ? `${query ? "&" : ""}after=${encodeURIComponent(lastId)}` : "";
    source = new EventSource(`v1/events${query || after ? "?" : ""}${query}${after}`);
    current = source;
    let wasOpen = false;
    source.onopen = () => {
      clearTimeout(timer);
      wasOpen = true;
      const hasMissed = wasHidden || isDown();
      wasHidden = false;
      show("live");
      if (hasMissed) onEvent({ kind: "gap", missed: 0 });
    };
    source.onerror = () => {
      clearTimeout(timer);

      // The server ends a stream at the expiry of the cookie that opened it, which may have been renewed since.
      if (wasOpen) timer = setTimeout(() => show("down"), RECONNECT);
      else show("down");
      wasOpen = false;
      if (source.readyState === EventSource.CLOSED) {
        timer = setTimeout(open, 1000);

        // The browser does not tell why it was refused. If the session has ended, this leads to the login.
        get("v1/session").catch(() => {});
      }
    };
    for (const kind of [...KINDS, "gap"]) {
      source.addEventListener(kind, message => {
        lastId = message.lastEventId || lastId;
        onEvent(kind === "gap" ? { kind, ...JSON.parse(message.data) } : JSON.parse(message.data));
      });
    }
  };
  const close = () => {
    clearTimeout(timer);
    source?.close();
  };
  const look = () => {
    close();
    open();
  };
  document.addEventListener("visibilitychange", look);
  reopen = look;
  open();
  return () => {
    document.removeEventListener("visibilitychange", look);
    close();
  };
}
