import { getOrCreate, type TraceEvent } from "@bft/core";
import { SHORT_NEW_VIEW } from "@bft/observe/account";

/**
 * PBFT sends a large new-view in a short form, whose events name no view. The returned function adds the view of the
 * sender, so that a chart can draw the message as a new-view. Call it with all events, in order.
 */
export function shortNewViewReader(): (event: TraceEvent) => TraceEvent {
  const viewOfReplica = new Map<number, number>();
  const viewOfMessage = new Map<string, number | undefined>();
  return (event) => {
    switch (event.kind) {
      case "started":
      case "view-change-started":
      case "view-entered":
        viewOfReplica.set(event.replica, event.view);
        return event;
      case "sent": {
        const { id, replica, statement } = event;
        if (statement.kind !== "other" || statement.message !== SHORT_NEW_VIEW) return event;
        const ofView = getOrCreate(viewOfMessage, id, () => viewOfReplica.get(replica));
        return ofView === undefined ? event : { ...event, statement: { ...statement, ofView } };
      }
      case "took":
        return event.message === SHORT_NEW_VIEW
          ? { ...event, message: "new-view", view: viewOfMessage.get(event.id) ?? null }
          : event;
      default:
        return event;
    }
  };
}
