// Says what a contention report lacks because of the members that run an earlier release.
export const gapOfOutdated = names => `Release 0.7 on ${names} counts neither failures nor the waits inside clients.`;
