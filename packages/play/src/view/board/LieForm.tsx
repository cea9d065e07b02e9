import { range, replicaList } from "@bft/core";
import type { LieForm as Form } from "@bft/counterexamples/board";
import { useState } from "preact/hooks";
import { Button } from "../drawing.tsx";
import type { PanelProps } from "./Inspector.tsx";

/** The levels ask for the fields of their messages in words. Null hides a field that no attack needs. */
const LEVEL_LABELS: ReadonlyMap<string, string | null> = new Map([
  ["batch", "for"],
  ["name", "in the name of"],
  ["committed", "with the proof"],
  ["proofs", "it reports"],
  ["voted", "it reports the vote"],
  ["certified", "it reports the certificate"],
  ["viewChanges", "with the view-changes"],
  ["changes", "with the view-changes"],
  ["stable", null],
  ["seq", null],
]);

/** Offers only what the liar can sign. At first, the lie is a vote for what the cell's slots are for. */
export function LieForm({ board, picture, place, cell, inspection: { lies } }: PanelProps) {
  const { liars, replicas, batches } = picture;
  const [message, setMessage] = useState(place.message);
  const [from, setFrom] = useState(liars[0] ?? 0);
  const [receivers, setReceivers] = useState([place.replica]);
  const [chosen, setChosen] = useState(new Map([["for", batches[cell.tally?.batch ?? -1]?.name]]));
  const form: Form | undefined = lies.find((each) => each.message === message) ?? lies[0];
  if (form === undefined) return <p>At this moment, the replica is down, or the faults have ended.</p>;
  const { questions } = form;
  const answers = questions.map(({ label, choices }) => choices.find(({ text }) => text === chosen.get(label)) ?? choices[0]);
  const lacking = questions.find(({ choices }) => choices.length === 0);
  const wordsFor = (label: string) => (board.subject.level !== null && LEVEL_LABELS.has(label) ? LEVEL_LABELS.get(label) : label);
  function tell(): void {
    const wording = `${form?.message} {${answers.map((answer) => answer?.words).join(", ")}}`;
    board.add(receivers.map((to) => ({ kind: "lie", view: place.view, from, to, wording })));
    board.select(null);
  }
  function toggle(id: number): void {
    setReceivers(receivers.includes(id) ? receivers.filter((each) => each !== id) : [...receivers, id]);
  }
  const correct = range(replicas).filter((id) => !liars.includes(id));
  return (
    <>
      {liars.length > 1 && (
        <Choices label="from liar" texts={liars.map(String)} chosen={[`${from}`]} onChoose={(text) => setFrom(Number(text))} />
      )}
      <Choices label="message" texts={lies.map((each) => each.message)} chosen={[form.message]} onChoose={setMessage} />
      {questions.map(({ label, choices }, index) => (
        <Choices
          label={choices.length > 1 ? (wordsFor(label) ?? null) : null}
          texts={choices.map(({ text }) => text)}
          chosen={[answers[index]?.text ?? ""]}
          onChoose={(text) => setChosen(new Map(chosen).set(label, text))}
        />
      ))}
      <Choices
        label="to replica"
        texts={correct.map(String)}
        chosen={receivers.map(String)}
        onChoose={(text) => toggle(Number(text))}
      />
      {lacking === undefined ? (
        <Button
          class="primary tell"
          disabled={receivers.length === 0}
          onClick={tell}
          text={receivers.length === 0 ? "Choose a replica" : `Send it to ${replicaList(receivers)}`}
        />
      ) : (
        <p class="hint">The liar can't sign this yet. It must contain signed votes that the correct replicas have not sent.</p>
      )}
    </>
  );
}

type ChoicesProps = Readonly<{
  label: string | null;
  texts: readonly string[];
  chosen: readonly string[];
  onChoose(text: string): void;
}>;

function Choices({ label, texts, chosen, onChoose }: ChoicesProps) {
  if (label === null) return null;
  return (
    <div class="choices" role="group" aria-label={label}>
      <span class="muted">{label}</span>
      <div>
        {texts.map((text) => (
          <Button aria-pressed={chosen.includes(text)} onClick={() => onChoose(text)} text={text} />
        ))}
      </div>
    </div>
  );
}
