import { LatestMap, type Statement, type TraceEvent } from "@bft/core";

// PBFT sends a large new-view whole to one replica, and then in a short form to all. The `sent` event of the short form
// has the new-view that it stands for. Traces before release 0.13.0 lack that field. A correct primary says the same in
// both forms, so its whole form can stand in. What a liar's short form has proposed stays unknown.

export const SHORT_NEW_VIEW = "short-new-view";
const MESSAGES_MAX = 1 << 10;

/**
 * The returned function lets the events of a short form name its view and its proposals. Give it all events, in order.
 */
export function shortNewViewReader(): (event: TraceEvent) => TraceEvent {
  const liars = new Set<number>();
  const viewOfReplica = new Map<number, number>();
  const wholeFormOf = new Map<number, Extract<Statement, { kind: "new-view" }>>();
  const viewOfMessage = new LatestMap<string, number>(MESSAGES_MAX);

  function completed(event: Extract<TraceEvent, { kind: "sent" }>): TraceEvent {
    const { id, replica, statement } = event;
    if (statement.kind === "new-view") {
      wholeFormOf.set(replica, statement);
      viewOfReplica.set(replica, statement.view);
    }
    if (statement.kind !== "other" || statement.message !== SHORT_NEW_VIEW) return event;
    const recorded = event.standsFor?.kind === "new-view" ? event.standsFor.view : undefined;
    const ofView = recorded ?? viewOfMessage.get(id) ?? viewOfReplica.get(replica);
    if (ofView === undefined) return event;
    viewOfMessage.set(id, ofView);
    const whole = wholeFormOf.get(replica);
    const standsFor = event.standsFor ?? (whole?.view === ofView && !liars.has(replica) ? whole : undefined);
    return { ...event, statement: { ...statement, ofView }, ...(standsFor && { standsFor }) };
  }

  return (event) => {
    switch (event.kind) {
      case "behaves":
        if (event.behaviour === null) liars.delete(event.replica);
        else liars.add(event.replica);
        return event;
      case "started":
      case "view-change-started":
      case "view-entered":
        viewOfReplica.set(event.replica, event.view);
        return event;
      case "sent":
        return completed(event);
      case "took":
        if (event.message !== SHORT_NEW_VIEW) return event;
        return { ...event, message: "new-view", view: viewOfMessage.get(event.id) ?? null };
      default:
        return event;
    }
  };
}
