import { Lab } from "./lab.ts";

// Only interrupted-tests.test.ts runs this file.
it("starts three replicas, and waits until it is interrupted", async () => {
  const lab = await Lab.open();
  await lab.up({ protocol: "raft" });
  await new Promise(() => undefined);
});
