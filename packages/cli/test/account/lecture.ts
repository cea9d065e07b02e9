import { CUT, faultText } from "@bft/basics/faults";
import { Random } from "@bft/basics/random";
import { TICK_MS } from "@bft/cluster/look/watcher";
import { newModel, observe } from "@bft/cluster/model/observe";
import { planLinks } from "@bft/cluster/running/links";
import { clientId, clientPrincipal, messageKindOf, range, whyNoMessageKinds, without } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { behavioursOf, simPorts } from "@bft/lies";
import { Ledger, rulesOf } from "@bft/observe/account";
import { quietPlan, SimulatedCluster } from "@bft/sim/interactive";
import { facts, isDown, isPaused, runs, START_MS, status } from "../../../cluster/test/support/fixtures.js";
import { LinkControl, tracedFault } from "../../../replica/src/replica/link-control.js";
import { stepped } from "../../src/dashboard/figure/replay.js";
import { reduce } from "../../src/dashboard/reducer.js";
import { initialState } from "../../src/dashboard/state.js";
import { drawnFault, drawnRequests } from "./lecture-steps.js";
import { noteShortForm } from "./random-run.js";
import { reportOf } from "./watched.js";

const EVENTS_MAX = 20_000;
const HASHING = simPorts(clientPrincipal(clientId(0)));
/** Real traces lack these events of the simulator. They tell the truth about links, and no screen gets them. */
const ONLY_SIMULATED = ["fault", "delivered", "lost", "client-restarted"];
/** Commands that give up share one client, as `bft submit` does. Each rival of a race has another. */
const CLIENTS = { commands: 2, firstRival: 3 };
const GIVES_UP_AFTER_MS = 2000;

/**
 * A simulated cluster in front of a dashboard, which learns only what it would learn from real processes: twice a
 * second, it gets each machine's own status, the reports since the last one, and the traces. Reports of a killed
 * replica are lost, a pause is noticed late, and a replica that is down or paused misses changes of its links.
 * The code of real replicas keeps the faults of links and reports them, and the simulator loses and delays messages.
 */
export class Lecture {
  /** The simulator's events, and those about links that real replicas write. */
  events = [];
  contents = new Map();
  shortForms = new Map();
  /** What was really done to each replica, and when: `{at, kind, replica}`. */
  deeds = [];
  /** The steps so far, as a user would type them. */
  script = [];
  /** The operations of the latest race. */
  rivals = [];
  /** The request of a command that is giving up at this moment. */
  givenUp = null;
  #usedKinds = new Set();
  #heard = 0;
  #submitted = 0;

  constructor(protocol, faults = 1, seed = 1, settings = {}) {
    const plan = quietPlan({ protocol, faults, service: "kv", seed });
    Object.assign(this, { protocol, faults, replicas: plan.replicas, rules: rulesOf(protocol, plan.replicas, faults) });
    this.ids = range(plan.replicas);
    this.processes = this.ids.map((id) => this.#newProcess(id, 0));
    this.ledger = new Ledger(this.rules);
    this.cluster = new SimulatedCluster(
      { ...plan, settings: { ...plan.settings, ...settings } },
      {
        detail: true,
        happened: (event) => this.#note(event),
        sent: ({ signed }) => {
          noteShortForm(this.shortForms, signed);
          this.#usedKinds.add(messageKindOf(signed));
          for (const { digest, operations } of protocolNamed(protocol).batchesIn?.(signed, HASHING) ?? [])
            this.contents.set(digest, operations);
        },
      },
    );
    const viewTimeoutMs = settings.viewChangeTimeoutMs;
    this.facts = { ...facts(faults), protocol, quorum: this.rules.quorum, addresses: this.ids.map(String), viewTimeoutMs };
    const size = { columns: 100, rows: 30 };
    this.state = initialState({ cluster: newModel(this.facts, START_MS), size, owned: true, behaviours: [] });
    this.wait(this.rules.toleratesLies ? TICK_MS : 2 * (viewTimeoutMs ?? 1500));
  }

  get now() {
    return this.cluster.now;
  }

  /** The dashboard, once its replay has come to rest. */
  get shown() {
    return { ...this.state, replay: { ...stepped(this.state.replay, Number.POSITIVE_INFINITY), isPaused: false } };
  }

  /** What the traces of real replicas and clients would have. */
  get traced() {
    return this.events.filter(isTraced);
  }

  get scene() {
    const { ids, faults } = this;
    const protocol = protocolNamed(this.protocol);
    const [running, down, paused] = ["running", "down", "paused"].map((wanted) => this.idsThat(({ state }) => state === wanted));
    const named = [...(protocol.plain?.table?.keys() ?? []), ...protocol.codec.kinds];
    const kinds = named.filter((kind) => whyNoMessageKinds(protocol, [kind]) === null);
    const { checkpointInterval } = this.cluster.world.plan.settings;
    return {
      ...{ ids, faults, running, down, paused, kinds },
      liars: running.filter((id) => this.processes[id].behaviour !== null),
      leaders: running.filter((id) => this.cluster.status(id).isPrimary),
      hasFaultyLinks: running.some((id) => this.processes[id].links.hasFaults),
      // Another lie would change what the seeds of the regression tests draw.
      lies: behavioursOf(this.protocol).flatMap(({ name }) => (name.startsWith("erratic-") ? [] : name)),
      usedKinds: kinds.filter((kind) => this.#usedKinds.has(kind)),
      window: checkpointInterval <= 8 ? 2 * checkpointInterval : null,
    };
  }

  faultOn(from, to) {
    return from === to ? null : this.processes[from].links.faultOf(to);
  }

  idsThat(holds) {
    return this.ids.filter((id) => holds(this.processes[id]));
  }

  /** What `bft status` would see, if no command had looked before. */
  firstLook() {
    return this.ids.flatMap((id) => this.#lookAt(id, [])).reduce(observe, newModel(this.facts, START_MS + this.now));
  }

  /** Each of these `LectureStep`s is followed by a pause of `waitMs`, except for a command that gives up. */
  play(steps, waitMs = 4000) {
    for (const step of steps) {
      if (this.givenUp !== null) this.#endCommand();
      // Nobody acts at the very moment at which the dashboard looks.
      this.#runFor(130);
      this.script.push(`${stepText(step)} (${waitMs} ms)`);
      if (typeof step === "string") this.#submit(step);
      else if (typeof step === "number") this.#traffic(step);
      else if (step.kind === "race") this.#race(step.operations);
      else if (step.kind === "give-up") this.#giveUp(step.operation);
      else this.#cause(step);
      if (step.kind !== "give-up") this.wait(waitMs);
    }
    return this;
  }

  /** Ends with a look of the dashboard. */
  wait(ms) {
    this.#runFor(Math.ceil((this.now + ms) / TICK_MS) * TICK_MS - this.now);
  }

  #runFor(ms) {
    const end = this.now + ms;
    for (let tick = (Math.floor(this.now / TICK_MS) + 1) * TICK_MS; tick <= end; tick += TICK_MS) {
      this.cluster.runTo(tick);
      this.#tick();
    }
    this.cluster.runTo(end);
  }

  #submit(operation) {
    this.cluster.obey({ kind: "submit", client: this.#submitted++ % 2, operations: [operation] });
  }

  #traffic(requests) {
    for (const _ of range(requests)) {
      this.#submit(`set t ${this.#submitted}`);
      this.#runFor(70);
    }
  }

  #race(operations) {
    this.rivals = operations;
    for (const [index, operation] of operations.entries())
      this.cluster.obey({ kind: "submit", client: CLIENTS.firstRival + index, operations: [operation] });
  }

  #giveUp(operation) {
    this.cluster.obey({ kind: "submit", client: CLIENTS.commands, operations: [operation] });
    this.wait(GIVES_UP_AFTER_MS);
    const invoked = this.events.findLast(({ kind, operations }) => kind === "invoked" && operations[0] === operation);
    const isAnswer = ({ kind, client, timestamp }) =>
      kind === "answered" && client === CLIENTS.commands && timestamp === invoked.timestamp;
    // Without a session, the command has sent nothing, and the simulated client would keep the operation.
    if (invoked !== undefined && this.events.some(isAnswer)) this.#endCommand();
    else if (invoked !== undefined) this.givenUp = invoked;
  }

  #endCommand() {
    this.givenUp = null;
    this.cluster.world.carryOut({ kind: "restart-client", client: CLIENTS.commands });
  }

  #cause(fault) {
    const running = this.idsThat(({ state }) => state === "running");
    if (["heal", "partition", "link"].includes(fault.kind)) {
      const { changes } = planLinks(fault, { replicas: this.ids.map((id) => ({ id })) });
      for (const { from, change } of changes) if (running.includes(from)) this.processes[from].links.apply(change);
      return;
    }
    const stopping = fault.kind === "restart" ? fault.replicas.filter((id) => this.processes[id].state !== "down") : [];
    if (stopping.length > 0) {
      // `bft restart` takes long enough for the dashboard to see the outage.
      this.#cause({ kind: "kill", replicas: stopping });
      this.wait(1);
      this.#runFor(130);
      return this.#cause(fault);
    }
    for (const replica of fault.replicas) {
      const own = this.processes[replica];
      const isSwitchedOff = fault.kind === "byzantine" && fault.behaviour === null;
      if (fault.kind === "byzantine") own.behaviour = fault.behaviour;
      else if (fault.kind === "pause") own.state = "paused";
      else if (fault.kind === "resume") own.state = "running";
      else this.#replace(replica, fault.kind === "restart", running);
      this.deeds.push({ at: this.now, kind: isSwitchedOff ? "honest" : fault.kind, replica });
    }
    this.cluster.obey(fault);
  }

  /** A new process has no lie and no link faults. */
  #replace(replica, up, witnesses) {
    this.cluster.obey({ kind: "link", from: [replica], to: without(this.ids, replica), oneWay: true, impairment: null });
    const earlierLies = this.cluster.world.replicas[replica].lies;
    this.processes[replica] = { ...this.#newProcess(replica, this.now), state: up ? "running" : "down", earlierLies };
    const report = { atMs: START_MS + this.now, event: { kind: "link", replica, up } };
    for (const id of without(witnesses, replica)) this.processes[id].reports.push(report);
  }

  #newProcess(id, startedAt) {
    const links = new LinkControl(id, this.replicas, (event) => this.#onLinks(id, event));
    return { state: "running", behaviour: null, links, convicted: [], reports: [], startedAt, earlierLies: 0 };
  }

  #onLinks(replica, event) {
    const { replicas: towards, fault } = event;
    const { cut, ...impairment } = fault ?? {};
    const link = { kind: "link", from: [replica], to: towards, oneWay: true };
    this.cluster.obey({ ...link, impairment: null });
    if (fault !== null) this.cluster.obey({ ...link, impairment: cut ? CUT : impairment });
    this.events.push({ at: this.now, kind: "link-fault", replica, towards, ...tracedFault(fault) });
    this.processes[replica].reports.push({ atMs: START_MS + this.now, event });
    this.deeds.push({ at: this.now, kind: fault === null ? "heal" : cut ? "cut" : "impair", replica });
  }

  #note(event) {
    const isRival = event.kind === "invoked" && event.client >= CLIENTS.firstRival;
    this.events.push(isRival ? { ...event, rivals: range(this.rivals.length, CLIENTS.firstRival) } : event);
    const own = this.processes[event.replica];
    const report = reportOf(event);
    // A liar's unreadable message never gets on its way, so only its trace tells the batch.
    for (const { digest, operations, count } of event.batches ?? [])
      if (count === operations.length && !this.contents.has(digest)) this.contents.set(digest, operations);
    // The blocks of a DAG have no `batchesIn`.
    if (event.kind === "executed" && event.requests.length > 0 && !this.contents.has(event.digest))
      this.contents.set(
        event.digest,
        event.requests.flatMap(({ operations }) => operations),
      );
    if (event.kind === "evidence") own.convicted = [...own.convicted, event.accused];
    const isOfRestart = event.kind === "behaves" && event.at === own.startedAt;
    if (report !== null && !isOfRestart) own.reports.push({ atMs: START_MS + event.at, event: report });
  }

  #lookAt(id, reports) {
    const atMs = START_MS + this.now;
    const { state, behaviour, convicted, startedAt, earlierLies } = this.processes[id];
    if (state === "down") return [isDown(id, atMs)];
    if (state === "paused") return [{ ...isPaused(id), atMs }];
    const { lies, timers } = this.cluster.world.replicas[id];
    const usual = status(id, this.replicas, { protocol: this.protocol, machine: this.cluster.status(id) });
    const links = usual.links.map((link) => ({
      ...link,
      connected: this.processes[link.replica].state !== "down",
      fault: this.faultOn(id, link.replica),
    }));
    const due = timers.all().map((timer) => ({ timer: timer.name, dueInMs: timer.due - this.now }));
    const own = { behaviour, links, convicted, liesTold: lies - earlierLies, uptimeMs: this.now - startedAt, timers: due };
    return [runs(id, atMs), { kind: "status", id, atMs, status: { ...usual, ...own }, events: reports.splice(0) }];
  }

  #tick() {
    const atMs = START_MS + this.now;
    const traced = this.events.slice(this.#heard).filter(isTraced);
    this.#heard = this.events.length;
    for (const event of traced) this.ledger.observe(event);
    const changed = this.ledger.takeChanged();
    const accounts = changed.flatMap((seq) => this.ledger.accountOf(seq) ?? []);
    const gone = without(changed, ...accounts.map(({ seq }) => seq));
    const reasons = traced.filter(({ kind }) => kind === "view-change-started");
    const actions = [
      ...this.ids.flatMap((id) => this.#lookAt(id, this.processes[id].reports)),
      { kind: "tick", atMs },
      { kind: "accounts", news: { accounts, gone, reasons, races: this.ledger.races, clockBeganMs: START_MS }, atMs },
    ];
    this.state = actions.reduce((before, action) => reduce(before, action).state, this.state);
  }
}

function isTraced({ kind }) {
  return !ONLY_SIMULATED.includes(kind);
}

function stepText(step) {
  if (step.kind === "race") return `race ${step.operations.join(" against ")}`;
  if (step.kind === "give-up") return `give up on ${step.operation}`;
  return typeof step === "object" ? faultText(step) : step;
}

/** Yields the same lecture after each of its steps. */
export function* randomLecture(protocol, faults, seed, turns = 10) {
  const random = new Random(seed, "lecture");
  const settings = { viewChangeTimeoutMs: random.pick([1500, 1500, 20_000]), checkpointInterval: random.pick([128, 128, 4]) };
  const lecture = new Lecture(protocol, faults, seed, settings);
  lecture.script.push(JSON.stringify(settings));
  let followsFault = false;
  for (const count of range(turns)) {
    const isRequest = random.chance(followsFault ? 0.7 : 0.15);
    followsFault = !isRequest;
    for (const step of isRequest ? drawnRequests(count, random) : drawnFault(lecture.scene, random)) {
      // Some lies flood the cluster for as long as they last.
      if (lecture.events.length > EVENTS_MAX) return;
      yield lecture.play([step], random.pick([300, 300, 2000, 4000]));
    }
  }
}
