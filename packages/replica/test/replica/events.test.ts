import { expect } from "chai";
import { ExecutedFeed } from "../../src/replica/events.ts";

describe("what a replica tells programs that follow it", () => {
  it("includes what they have missed while another cluster began in the same process", () => {
    const feed = new ExecutedFeed();
    const batch = (seq: number) => ({ seq, requests: [] });
    const heard: number[] = [];
    const listen = (since: number | null) => feed.follow(({ seq }) => heard.push(seq), since);
    feed.add(batch(1));
    const stop = listen(null);
    feed.add(batch(2));
    stop();
    for (const seq of [3, 4]) feed.add(batch(seq));
    listen(2);
    feed.add(batch(5));
    expect(heard).to.deep.equal([2, 3, 4, 5]);
  });
});
