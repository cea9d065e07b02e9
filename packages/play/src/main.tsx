import { Lab } from "./lab.js";
import { Live } from "./live.js";
import { Playback } from "./playback.js";
import { type Recording, runOf } from "./run/recording.js";
import { show } from "./screen.js";
import { LabPage } from "./view/LabPage.js";
import { LivePage } from "./view/LivePage.js";
import { RecordPage } from "./view/RecordPage.js";

const recorded = document.getElementById("recording")?.textContent;
if (recorded != null) {
  const recording = JSON.parse(recorded) as Recording;
  const playback = new Playback([runOf(recording)]);
  show({ playback }, () => <RecordPage playback={playback} recording={recording} />);
} else if (document.getElementById("live") !== null) {
  const live = new Live();
  show(live, () => <LivePage live={live} />);
  void live.follow();
} else {
  const lab = new Lab();
  const follow = () => lab.follow(location.hash.slice(1));
  addEventListener("hashchange", follow);
  follow();
  show(lab, () => <LabPage lab={lab} />);
}
