import { beginningOf, Cluster, type Ending, NOBODY, type Snapshot, type Step } from "./cluster.ts";
import { Certificate, type Envelope, type Post, votesIn, withCertificates } from "./envelopes.ts";
import { isPublic } from "./overheard.ts";
import type { Roles } from "./setting.ts";

/** A run from the beginning. */
export interface Run {
  readonly roles: Roles;
  /** Has a 1 for each replica that gets the requests in reverse order. */
  readonly firsts: readonly number[];
  readonly steps: readonly Step[];
  /** If true, that order stays open at each replica where it has not mattered yet. */
  readonly isOrderOpen?: boolean;
}

export interface Replayed {
  /** Only the steps that were possible. */
  readonly run: Run;
  /** For each of these steps, what the replica has sent. */
  readonly sent: readonly (readonly Post[])[];
  readonly end: Snapshot;
  readonly ending: Ending | null;
}

/**
 * Repeats a run without twins, and skips the steps that are not possible. A message of a correct replica must have been
 * sent to its receiver, and a lie can contain only those votes of correct replicas that have left them.
 * @param from a state of an earlier replay. The run and the result then have only the steps after that state.
 */
export function replayed(run: Run, from = beginningOf(run.roles), beforeStep?: (cluster: Cluster) => void): Replayed {
  const { roles, firsts } = run;
  const cluster = new Cluster(from, false);
  const posts = new Map<string, Envelope>();
  const overheard = new Map<string, Envelope>();
  const lies = new Map<Envelope, Envelope>();
  const sent: (readonly Post[])[] = [];
  for (const id of roles.correct) {
    cluster.node(id).preferredRequest = firsts[id] ?? 0;
    cluster.node(id).isExact = true;
  }

  function overhear(envelope: Envelope): void {
    if (overheard.get(envelope.content) === envelope) return;
    overheard.set(envelope.content, envelope);
    for (const vote of votesIn(envelope)) overhear(vote);
  }

  /** The same lie with the votes of this run. */
  function rebuilt(envelope: Envelope): Envelope | null {
    if (cluster.isCorrect(envelope.from)) return overheard.get(envelope.content) ?? null;
    const known = lies.get(envelope);
    if (known !== undefined) return known;
    let isPossible = true;
    const message = withCertificates(envelope.message, (certificate) => {
      const votes = certificate.votes.flatMap((vote) => rebuilt(vote) ?? []);
      isPossible &&= votes.length === certificate.votes.length;
      return new Certificate(Certificate.tallyOf(certificate), certificate, votes);
    });
    if (isPossible) lies.set(envelope, roles.setting.envelope(envelope.from, message, envelope.view));
    return lies.get(envelope) ?? null;
  }

  function possible(step: Step): Step | null {
    if (step.kind === "batch")
      return cluster.isCorrect(step.from) && cluster.node(step.from).held(step.batch.digest) === null ? null : step;
    if (step.kind !== "message") return step;
    const { from: sender, content } = step.envelope;
    const envelope = cluster.isCorrect(sender)
      ? (posts.get(`${step.to} ${content}`) ?? posts.get(`null ${content}`))
      : rebuilt(step.envelope);
    return envelope ? { ...step, envelope } : null;
  }

  function note(post: Post): void {
    if (post.to !== NOBODY) posts.set(`${post.to} ${post.envelope.content}`, post.envelope);
    if (isPublic(post)) overhear(post.envelope);
  }

  from.log.forEach(note);
  for (const wanted of run.steps) {
    beforeStep?.(cluster);
    const step = possible(wanted);
    const logged = cluster.log.length;
    const said = step === null ? [] : cluster.apply(step);
    if (cluster.steps.length > sent.length) sent.push(said);
    cluster.log.slice(logged).forEach(note);
    if (cluster.ending !== null) break;
  }
  if (run.isOrderOpen !== true) for (const id of roles.correct) cluster.node(id).state.first = firsts[id] ?? 0;
  const end = cluster.snapshot();
  return { run: { ...run, steps: cluster.steps }, sent, end, ending: cluster.ending };
}

/** This is about two seconds of work. A longer run is still right, and the simulator can shrink it later. */
const SHORTENING_STEPS_MAX = 60_000;

/**
 * Removes steps for as long as the run still `shows` the finding: first many at once, then single ones.
 *
 * Each pass goes from the end of the run to its beginning, so a test can start from the state before the removed steps.
 * Such a state lacks the variables outside of `remember()`. So the result of a pass counts only if it also shows the
 * finding in one piece, and otherwise all further tests start from the beginning.
 * @param testSteps about how many steps a call of `shows` takes
 */
export function shortened(whole: Replayed, shows: (run: Replayed) => boolean, testSteps = 0): Replayed {
  const isFixed = ({ kind }: Step) => kind === "start" || kind === "requests";
  let best = whole;
  let work = 0;
  let resumes = !whole.run.roles.setting.hasHiddenState;
  for (const size of [128, 32, 8, 3, 1, 1]) {
    const states: Snapshot[] = [];
    if (resumes) replayed(best.run, undefined, (cluster) => states.push(cluster.snapshot()));
    let { steps } = best.run;
    for (let end = steps.length; end > 0 && work <= SHORTENING_STEPS_MAX; end = Math.min(end - size, steps.length)) {
      const fewer = steps.filter((step, i) => i < end - size || i >= end || isFixed(step));
      if (fewer.length === steps.length) continue;
      // Invariants take each replica of a resumed run for started.
      const start = resumes && end - size > steps.findLastIndex(({ kind }) => kind === "start") ? end - size : 0;
      work += fewer.length - start + testSteps;
      const rest = replayed({ ...best.run, steps: fewer.slice(start) }, start > 0 ? states[start] : undefined);
      if (shows(rest)) steps = [...fewer.slice(0, start), ...rest.run.steps];
    }
    if (steps === best.run.steps) continue;
    const shorter = replayed({ ...best.run, steps });
    if (shows(shorter)) best = shorter;
    else resumes = false;
  }
  return best;
}
