import type { Playback } from "../playback.js";
import { type Recording, timesOf } from "../run/recording.js";
import { capital } from "../text/names.js";
import { Page } from "./Page.js";

export function RecordPage({ playback, recording }: { readonly playback: Playback; readonly recording: Recording }) {
  const { run, t } = playback;
  const { chart, violation } = recording;
  const times = timesOf(chart);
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
            {chart.marks.map(({ row, lane, kind, text }) => {
              const at = times.arrival(row);
              const process = lane === null ? undefined : chart.lanes[lane];
              return kind === "timer" ? null : (
                <li class={at <= t ? "row" : "row muted"}>
                  <button type="button" onClick={() => playback.seek(at + 1)}>
                    <b class="muted">{process === undefined ? "network" : `${process.role} ${process.id}`}</b> {text}
                  </button>
                </li>
              );
            })}
          </ul>
          <p class="hint">{chart.notes.join(" ")}</p>
        </section>
      }
    />
  );
}
