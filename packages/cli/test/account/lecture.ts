import { CUT, faultText } from "@bft/basics/faults";
import { Random } from "@bft/basics/random";
import { TICK_MS } from "@bft/cluster/look/watcher";
import { newModel, observe } from "@bft/cluster/model/observe";
import { clientId, clientPrincipal, range, without } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { behavioursOf, simPorts } from "@bft/lies";
import { Ledger, rulesOf } from "@bft/observe/account";
import { quietPlan, SimulatedCluster } from "@bft/sim/interactive";
import { facts, isDown, isPaused, runs, START_MS, status } from "../../../cluster/test/support/fixtures.js";
import { stepped } from "../../src/dashboard/figure/replay.js";
import { reduce } from "../../src/dashboard/reducer.js";
import { initialState } from "../../src/dashboard/state.js";
import { noteShortForm } from "./random-run.js";
import { reportOf } from "./watched.js";

const EVENTS_MAX = 20_000;
const HASHING = simPorts(clientPrincipal(clientId(0)));
const CUT_LINK = { cut: true, delayMs: 0, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 };

/**
 * A simulated cluster in front of a dashboard, which learns only what it would learn from real processes: twice a
 * second, it gets each machine's own status, the reports since the last one, and the traces. Reports of a killed
 * replica are lost, a pause is noticed late, and a replica that is down or paused misses changes of its links.
 */
export class Lecture {
  /** The trace, with the events about links that real replicas write. */
  events = [];
  contents = new Map();
  shortForms = new Map();
  /** What was really done to each replica, and when: `{at, kind, replica}`. */
  deeds = [];
  /** The steps so far, as a user would type them. */
  script = [];
  #heard = 0;
  #submitted = 0;

  constructor(protocol, faults = 1, seed = 1, settings = {}) {
    const plan = quietPlan({ protocol, faults, service: "kv", seed });
    Object.assign(this, { protocol, faults, replicas: plan.replicas, rules: rulesOf(protocol, plan.replicas, faults) });
    this.ids = range(plan.replicas);
    this.processes = this.ids.map(() => newProcess(0));
    this.ledger = new Ledger(this.rules);
    this.cluster = new SimulatedCluster(
      { ...plan, settings: { ...plan.settings, ...settings } },
      {
        detail: true,
        happened: (event) => this.#note(event),
        sent: ({ signed }) => {
          noteShortForm(this.shortForms, signed);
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

  idsThat(holds) {
    return this.ids.filter((id) => holds(this.processes[id]));
  }

  /** What `bft status` would see, if no command had looked before. */
  firstLook() {
    return this.ids.flatMap((id) => this.#lookAt(id, [])).reduce(observe, newModel(this.facts, START_MS + this.now));
  }

  /** A step is an operation, a number of quick requests, or a fault. Each is followed by a pause of `waitMs`. */
  play(steps, waitMs = 4000) {
    for (const step of steps) {
      // Nobody acts at the very moment at which the dashboard looks.
      this.#runFor(130);
      this.script.push(`${typeof step === "object" ? faultText(step) : step} (${waitMs} ms)`);
      if (typeof step === "string") this.#submit(step);
      else if (typeof step === "number") this.#traffic(step);
      else this.#cause(step);
      this.wait(waitMs);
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

  #cause(fault) {
    const running = this.idsThat(({ state }) => state === "running");
    if (fault.kind === "heal" || fault.kind === "partition") {
      const groupOf = (id) => fault.groups?.find((group) => group.includes(id));
      const beyond = (id) => this.ids.filter((other) => groupOf(other) !== groupOf(id));
      for (const id of running) this.#cutLinks(id, beyond(id));
      return;
    }
    for (const replica of fault.replicas) {
      const own = this.processes[replica];
      const isSwitchedOff = fault.kind === "byzantine" && fault.behaviour === null;
      this.deeds.push({ at: this.now, kind: isSwitchedOff ? "honest" : fault.kind, replica });
      if (fault.kind === "byzantine") own.behaviour = fault.behaviour;
      else if (fault.kind === "pause") own.state = "paused";
      else if (fault.kind === "resume") own.state = "running";
      else this.#replace(replica, fault.kind === "restart", running);
    }
    this.cluster.obey(fault);
  }

  /** A new process has no lie and no link faults. */
  #replace(replica, up, witnesses) {
    this.cluster.obey({ kind: "link", from: [replica], to: without(this.ids, replica), oneWay: true, impairment: null });
    const earlierLies = this.cluster.world.replicas[replica].lies;
    this.processes[replica] = { ...newProcess(this.now), state: up ? "running" : "down", earlierLies };
    const report = { atMs: START_MS + this.now, event: { kind: "link", replica, up } };
    for (const id of without(witnesses, replica)) this.processes[id].reports.push(report);
  }

  #cutLinks(replica, cuts) {
    const own = this.processes[replica];
    const change = (towards, fault) => {
      if (towards.length === 0) return;
      this.cluster.obey({ kind: "link", from: [replica], to: towards, oneWay: true, impairment: fault && CUT });
      this.#note({ at: this.now, kind: "link-fault", replica, towards, fault });
      this.deeds.push({ at: this.now, kind: fault ?? "heal", replica });
    };
    change(without(own.cuts, ...cuts), null);
    change(without(cuts, ...own.cuts), "cut");
    own.cuts = cuts;
  }

  #note(event) {
    this.events.push(event);
    const own = this.processes[event.replica];
    const report = reportOf(event);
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
    const { state, behaviour, cuts, convicted, startedAt, earlierLies } = this.processes[id];
    if (state === "down") return [isDown(id, atMs)];
    if (state === "paused") return [{ ...isPaused(id), atMs }];
    const { lies, timers } = this.cluster.world.replicas[id];
    const usual = status(id, this.replicas, { protocol: this.protocol, machine: this.cluster.status(id) });
    const links = usual.links.map((link) => ({
      ...link,
      connected: this.processes[link.replica].state !== "down",
      fault: cuts.includes(link.replica) ? CUT_LINK : null,
    }));
    const due = timers.all().map((timer) => ({ timer: timer.name, dueInMs: timer.due - this.now }));
    const own = { behaviour, links, convicted, liesTold: lies - earlierLies, uptimeMs: this.now - startedAt, timers: due };
    return [runs(id, atMs), { kind: "status", id, atMs, status: { ...usual, ...own }, events: reports.splice(0) }];
  }

  #tick() {
    const atMs = START_MS + this.now;
    const traced = this.events.slice(this.#heard);
    this.#heard = this.events.length;
    for (const event of traced) this.ledger.observe(event);
    const changed = this.ledger.takeChanged();
    const accounts = changed.flatMap((seq) => this.ledger.accountOf(seq) ?? []);
    const gone = without(changed, ...accounts.map(({ seq }) => seq));
    const reasons = traced.filter(({ kind }) => kind === "view-change-started");
    const actions = [
      ...this.ids.flatMap((id) => this.#lookAt(id, this.processes[id].reports)),
      { kind: "tick", atMs },
      { kind: "accounts", news: { accounts, gone, reasons, clockBeganMs: START_MS }, atMs },
    ];
    this.state = actions.reduce((before, action) => reduce(before, action).state, this.state);
  }
}

function newProcess(startedAt) {
  return { state: "running", behaviour: null, cuts: [], convicted: [], reports: [], startedAt, earlierLies: 0 };
}

/** The lies that people try first. Any other one can be drawn too. */
const FAVOURITE_LIES = ["equivocate", "silent", "censor", "too-few", "wrong-reply", "seq-off-by-one", "ignore-client"];

/** Something that a person could do next. Repairs are as likely as faults, so that the cluster often works. */
function drawnStep(lecture, random) {
  const { ids, protocol, faults } = lecture;
  const having = (wanted) => lecture.idsThat(({ state }) => state === wanted);
  const [running, down, paused] = ["running", "down", "paused"].map(having);
  const liars = lecture.idsThat(({ state, behaviour }) => state === "running" && behaviour !== null);
  const leaders = running.filter((id) => lecture.cluster.status(id).isPrimary);
  const others = random.sample(without(running, ...leaders), running.length - leaders.length);
  const inTurn = random.chance(0.6) ? [...leaders, ...others] : [...others, ...leaders];
  const replicas = inTurn.slice(0, random.pick([1, 1, faults, faults + 1])).sort();
  const all = behavioursOf(protocol).map(({ name }) => name);
  const behaviour = random.pick(random.chance(0.7) ? all.filter((name) => FAVOURITE_LIES.includes(name)) : all);
  const together = replicas.length > faults && all.includes("collude") ? "collude" : "equivocate";
  const harms = [
    { kind: "kill", replicas },
    { kind: "pause", replicas },
    { kind: "partition", groups: [replicas, without(ids, ...replicas)] },
    { kind: "byzantine", replicas, behaviour },
    { kind: "byzantine", replicas, behaviour: random.pick([behaviour, together]) },
  ];
  const repairs = [
    { kind: "restart", replicas: down },
    { kind: "resume", replicas: paused },
    { kind: "byzantine", replicas: liars, behaviour: null },
    { kind: "heal", replicas: running.filter((id) => lecture.processes[id].cuts.length > 0) },
  ].filter((repair) => repair.replicas.length > 0);
  if (repairs.length > 0 && (running.length === 0 || random.chance(0.6))) return random.pick(repairs);
  return random.pick(harms);
}

/** Yields the same lecture after each of its steps. */
export function* randomLecture(protocol, faults, seed, steps = 10) {
  const random = new Random(seed, "lecture");
  const lecture = new Lecture(protocol, faults, seed);
  let followsFault = false;
  for (const count of range(steps)) {
    // Some lies flood the cluster for as long as they last.
    if (lecture.events.length > EVENTS_MAX) return;
    const isRequest = random.chance(followsFault ? 0.7 : 0.15);
    const requests = random.chance(0.15) ? 5 : `set x ${count}`;
    followsFault = !isRequest;
    yield lecture.play([isRequest ? requests : drawnStep(lecture, random)], random.pick([300, 300, 2000, 4000]));
  }
}
