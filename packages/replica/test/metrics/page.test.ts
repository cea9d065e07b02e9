import { readFileSync } from "node:fs";
import { expect } from "chai";
import { inManual } from "../../../../test/support/project.ts";
import { allMetrics, newPage, OBSERVED } from "./support.ts";
import { type PageMetric, parsePage } from "./text-format.ts";

/** Returns the values of one metric, with its own labels as the keys. */
function valuesOf(page: readonly PageMetric[], name: string): Record<string, number> {
  const samples = page.find((each) => each.name === name)?.samples ?? [];
  return Object.fromEntries(
    samples.map(({ labels, value }) => {
      const { cluster, replica, ...own } = labels;
      expect({ cluster, replica }).to.deep.equal({ cluster: "c1", replica: "1" });
      return [Object.values(own).join(" "), value];
    }),
  );
}

describe("the metrics page", () => {
  it("reports a full pool only for 5 s after a drop, and keeps the count", async () => {
    const after = async (poolFullAgoMs: number) => {
      const page = parsePage(await newPage().render({ ...OBSERVED, dropped: { "client-window-full": 7 }, poolFullAgoMs }));
      return ["bft_pool_full", "bft_pool_dropped_requests_total"].map((name) => valuesOf(page, name)[""]);
    };
    expect(await after(4_999)).to.deep.equal([1, 7]);
    expect(await after(5_000)).to.deep.equal([0, 7]);
  });

  it("renders a replica's status in the Prometheus text format", async () => {
    const page = parsePage(await newPage().render(OBSERVED));
    const cases: Record<string, Record<string, number>> = {
      bft_info: { "pbft kv": 1 },
      bft_epoch: { "": 0 },
      bft_view: { "": 3 },
      bft_primary: { "": 0 },
      bft_view_change_active: { "": 1 },
      bft_view_changes_started_total: { "": 4 },
      bft_views_entered_total: { "": 3 },
      bft_last_executed: { "": 12 },
      bft_low_water_mark: { "": 0 },
      bft_high_water_mark: { "": 256 },
      bft_queued_requests: { "": 2 },
      bft_pool_full: { "": 0 },
      bft_pool_dropped_requests_total: { "": 0 },
      bft_slots_in_flight: { "": 1 },
      bft_operations_executed_total: { "": 34 },
      bft_abstaining: { "": 0 },
      bft_state_transfer_active: { "": 1 },
      bft_retained: { slots: 14, votes: 30, requests: 2, batches: 13, viewChanges: 1, checkpointVotes: 0, snapshots: 1 },
      bft_behaviour_info: { equivocate: 1 },
      bft_lies_told_total: { "": 6 },
      bft_evidence_found_total: { "": 1 },
      bft_convicted: { 0: 0, 1: 0, 2: 1, 3: 0 },
      bft_messages_received_total: { "": 100 },
      bft_messages_sent_total: { "": 90 },
      bft_received_bytes_total: { "": 10_000 },
      bft_sent_bytes_total: { "": 9_000 },
      bft_refused_total: { "signature-invalid": 2 },
      bft_dropped_total: { "old-view": 5, duplicate: 1 },
      bft_peer_rejections_total: { "replica 2": 5, clients: 3 },
      bft_clients_connected: { "": 1 },
      bft_link_up: { "replica 0": 1, "replica 2": 1, "replica 3": 0 },
      bft_link_queued_bytes: { "replica 0": 0, "replica 2": 77, "replica 3": 0 },
      bft_link_faulty: { "replica 0": 0, "replica 2": 1, "replica 3": 0 },
      bft_signatures_made_total: { "": 40 },
      bft_signatures_checked_total: { "": 120 },
      bft_disk_wait_seconds_total: { "": 0.25 },
      bft_disk_available_bytes: { "": 5_000_000_000 },
      bft_state_bytes: { "": 40_000 },
      process_cpu_seconds_total: { "": 1.5 },
      process_resident_memory_bytes: { "": 70_000_000 },
      process_start_time_seconds: { "": 1_700_000_000.5 },
      nodejs_heap_size_used_bytes: { "": 20_000_000 },
      nodejs_eventloop_lag_mean_seconds: { "": 0.001 },
      nodejs_eventloop_lag_p99_seconds: { "": 0.01 },
      nodejs_eventloop_lag_max_seconds: { "": 0.02 },
    };
    for (const [name, expected] of Object.entries(cases)) expect(valuesOf(page, name), name).to.deep.equal(expected);
    const faults = valuesOf(page, "bft_link_faults_total");
    expect(faults["replica 2 cut"]).to.equal(9);
    expect(Object.keys(faults)).to.have.length(18);
    const others = ["bft_link_faults_total", "bft_request_duration_seconds"];
    expect([...Object.keys(cases), ...others].sort()).to.deep.equal(page.map(({ name }) => name).sort());
  });

  it("counts views from the beginning of an epoch, so that a change of the members does not look like millions of view changes", async () => {
    const page = parsePage(await newPage().render({ ...OBSERVED, machine: { ...OBSERVED.machine, view: 16_000_004 } }));
    expect([valuesOf(page, "bft_epoch"), valuesOf(page, "bft_view")]).to.deep.equal([{ "": 16 }, { "": 4 }]);
  });

  it("does not show outdated values or labels", async () => {
    const page = newPage();
    await page.render(OBSERVED);
    const changes = { messagesIn: 101, behaviour: null, refused: {}, dropped: { duplicate: 2 } };
    const second = parsePage(await page.render({ ...OBSERVED, ...changes }));
    expect(valuesOf(second, "bft_messages_received_total")).to.deep.equal({ "": 101 });
    expect(valuesOf(second, "bft_behaviour_info")).to.deep.equal({ none: 1 });
    expect(valuesOf(second, "bft_refused_total")).to.deep.equal({});
    expect(valuesOf(second, "bft_dropped_total")).to.deep.equal({ duplicate: 2 });
  });

  it("follows the Prometheus naming conventions", async () => {
    // The parser refuses a name that occurs twice, and `valuesOf` notices a label that replaces `cluster` or `replica`.
    for (const { name, type, labels } of await allMetrics()) {
      expect(name).to.match(/^(bft|process|nodejs)_[a-z0-9_]+$/);
      expect(name.endsWith("_total"), name).to.equal(type === "counter");
      expect(name).to.not.match(/_(ms|milliseconds|kilobytes|mb|count)(_|$)/);
      for (const label of labels) expect(label).to.match(/^[a-z]+$/);
    }
  });

  it("matches the table in `docs/reference/metrics.md`", async () => {
    const rows = readFileSync(inManual("metrics"), "utf8")
      .split("\n")
      .filter((line) => /^\| `(bft|process|nodejs)_/.test(line));
    expect(rows).to.deep.equal(
      (await allMetrics()).map(({ name, type, labels, help }) => {
        const names = labels.map((label) => `\`${label}\``).join(", ");
        return `| \`${name}\` | ${type} | ${names} | ${help} |`;
      }),
    );
  });
});

describe("the metrics parser that these tests use", () => {
  const metric = (samples: string) => `# HELP a_total What.\n# TYPE a_total counter\n${samples}\n`;

  it("reads labels with escaped characters", () => {
    const [read] = parsePage(metric('a_total{x="q\\"\\\\\\nz",y=""} 1.5e+3'));
    expect(read?.samples).to.deep.equal([{ name: "a_total", labels: { x: 'q"\\\nz', y: "" }, value: 1500 }]);
  });

  const wrong: readonly (readonly [title: string, page: string])[] = [
    ["a page without a line break at the end", metric("a_total 1").trimEnd()],
    ["a sample without a type", "a_total 1\n"],
    ["a sample under the wrong metric", metric("b_total 1")],
    ["a series that appears twice", metric('a_total{x="1"} 1\na_total{x="1"} 2')],
    ["a metric that appears twice", metric("a_total 1") + metric("a_total 1")],
    ["a label without quotes", metric("a_total{x=1} 1")],
    ["an unescaped quote in a label", metric('a_total{x="1"2"} 1')],
    ["a value that is not a number", metric("a_total one")],
    ["an unknown type", "# HELP a_total What.\n# TYPE a_total count\n"],
  ];
  for (const [title, page] of wrong) it(`rejects ${title}`, () => expect(() => parsePage(page)).to.throw(Error));
});
