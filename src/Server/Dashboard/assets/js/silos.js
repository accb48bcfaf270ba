// What happens to the locks of a silo that does not answer, and what to do. MemberAdvice.cs has the same sentences.
export function adviceFor(member) {
  if (member.isReplaced) return "Another silo has replaced it.";
  if (member.status === "Dead") return "Other silos take over its locks. Start a silo in its place.";
  if (member.answered || member.status !== "Active") return "";
  if (member.isServedByStandbys) return "Standbys serve its locks. Restart it, or repair its network.";
  return member.whyUnserved
    ? `No standby serves its locks, because ${member.whyUnserved}. Kill it, so that other silos take them over sooner.`
    : "Its locks may be unavailable. Kill it if that lasts, and start it again.";
}
