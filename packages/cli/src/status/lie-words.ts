/** The first clause of a lie's summary, such as `receives everything and sends nothing`. It can follow "it". */
export function lieClause(summary: string): string {
  const [clause = summary] = summary.split(/[:;] /);
  return clause.replace(/^(as (?:a )?(?:primary|leader|backup|follower)(?: of a new view)?),? (.*)/, "$2, $1");
}
