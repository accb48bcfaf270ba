// Browsers do not send the fragment of a link, so the application's login could not return to it. It travels in the
// query instead, from which app.js restores it.
location.replace(`../?at=${encodeURIComponent(location.hash)}`);
