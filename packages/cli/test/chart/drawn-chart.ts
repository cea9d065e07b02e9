import type { Chart, ChartMessage } from "@bft/observe/chart";

/** Text that a client could send. */
export const HOSTILE = `</script><img src=x onerror=alert(1)>"'&;#end\u2028\u0007-->`;

/** A prepare that the first lane sent and the second lane accepted. */
export function message(other: Partial<ChartMessage> = {}): ChartMessage {
  return {
    id: "00",
    from: 0,
    to: 1,
    label: "prepare",
    detail: null,
    digest: null,
    phase: "prepare",
    view: 0,
    seq: 1,
    sentRow: 0,
    arrivedRow: 1,
    fate: "taken",
    because: null,
    lying: false,
    ...other,
  };
}

/** Three replicas and two rows of the same phase, without any messages or marks. */
export function drawnChart(other: Partial<Chart> = {}): Chart {
  const state = { up: true, view: 0, viewChange: null, lastExecuted: 0, behaviour: null, timersFired: 0, slots: [] };
  return {
    version: 1,
    title: "sequence number 1",
    protocol: "pbft",
    replicas: 3,
    faults: 0,
    lanes: [0, 1, 2].map((id) => ({ name: `replica ${id}`, role: "replica", id, primary: id === 0, behaviour: null })),
    rows: [0, 1].map((at) => ({ at, phase: "prepare", seq: 1 })),
    messages: [],
    marks: [],
    bands: [{ name: "prepare", phase: "prepare", seq: 1, from: 0, to: 1 }],
    executions: [],
    states: [0, 1, 2].map((replica) => ({ row: -1, replica, state })),
    notes: [],
    ...other,
  };
}
