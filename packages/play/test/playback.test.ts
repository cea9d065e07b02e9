import { expect } from "chai";
import { array, assert, double, property } from "fast-check";
import { StoryClock } from "../src/playback.ts";
import type { Message, Run } from "../src/run/run.ts";

function clockOf(start: number, messages: readonly Pick<Message, "sent" | "arrives">[]): StoryClock {
  return new StoryClock(start, [{ messages } as Run]);
}

describe("story time", () => {
  it("runs at the speed of simulated time while a message is in transit", () => {
    const clock = clockOf(0, [{ sent: 10, arrives: 110 }]);
    expect(clock.storyAt(110) - clock.storyAt(10)).to.equal(100);
  });

  it("shortens long waits", () => {
    const clock = clockOf(0, []);
    expect(clock.storyAt(1_500)).to.be.below(150);
    expect(clock.storyAt(20_000)).to.be.below(300);
  });

  it("always moves forward and can be converted to simulated time", async () => {
    const gap = double({ min: 0, max: 5_000, noNaN: true });
    await assert(
      property(array(gap, { maxLength: 20 }), gap, (gaps, moment) => {
        let sent = 0;
        const messages = gaps.map((each) => {
          sent += each;
          return { sent, arrives: sent + 100 };
        });
        const clock = clockOf(100, messages);
        const time = 100 + moment;
        expect(clock.timeAt(clock.storyAt(time))).to.be.closeTo(time, 0.01);
        expect(clock.storyAt(time + 50)).to.be.above(clock.storyAt(time));
      }),
    );
  });
});
