// Notices when the application's user signs out, loses a role or is replaced by another user, which an open event
// stream does not show. The requests also renew a sliding cookie, as those of the pages do.
import { get, isSignedOut } from "./api.js";

const INTERVAL = 5000;

export function watchUser(first) {
  const isOfApplication = !first.canLogOut && first.name !== undefined && first.name !== "anyone";
  setInterval(async () => {
    if (document.hidden || !(isOfApplication || isSignedOut())) return;
    const now = await get("v1/session").catch(error => error.status === 403 ? {} : first);
    if (now.name !== first.name || now.role !== first.role) location.reload();
  }, INTERVAL);
}
