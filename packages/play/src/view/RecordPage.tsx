import type { Playback } from "../playback.js";
import { type Recording, timesOf } from "../run/recording.js";
import { capital } from "../text/names.js";
import { Page } from "./Page.js";

export function RecordPage({ playback, recording }: { readonly playback: Playback; readonly recording: Recording }) {
  const { run, t } = playback;
  const { chart, violation } = recording;
  const { arrival } = timesOf(chart);
  const marks = chart.marks.filter(({ kind }) => kind !== "timer");
  return (
    <Page
      playback={playback}
      title="bft trace"
      header={`${run.facts.title}: ${chart.title}`}
      story={
        <section class="story" aria-label="What happened">
          {violation !== null && (
            <>
              <h1>What went wrong</h1>
              <p class="alarm">{capital(run.contents.inWords(violation))}</p>
            </>
          )}
          <h1>What they wrote down</h1>
          <ul class="log">
            {marks.map(({ row, lane, text }) => (
              <li class={arrival(row) <= t ? "row" : "row muted"}>
                <button type="button" onClick={() => playback.seek(arrival(row) + 1)}>
                  <b class="muted">{chart.lanes[lane ?? -1]?.name ?? "network"}</b> {text}
                </button>
              </li>
            ))}
          </ul>
          <p class="hint">{chart.notes.join(" ")}</p>
        </section>
      }
    />
  );
}
