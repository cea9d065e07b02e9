# A workflow for GitHub Actions that splits bft test into four shards (docs/testing/ci.md).
# `|| [ $? = 1 ]` lets a shard with a finding succeed, so that only the merge reports it.
on: push
jobs:
  search:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix: { shard: [1, 2, 3, 4] }
    steps:
      - uses: actions/checkout@v7
      # Install Node.js 26 and bft here.
      - run: bft test ./mine.ts --budget 10m --shard ${{ matrix.shard }}/4 --seed ${{ github.run_number }} || [ $? = 1 ]
      - if: always()
        uses: actions/upload-artifact@v7
        with: { name: "shard-${{ matrix.shard }}", path: bft-test/mine.ts/shards, overwrite: true }
  verdict:
    needs: search
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      # Install Node.js 26 and bft here.
      - uses: actions/download-artifact@v8
        with: { pattern: shard-*, merge-multiple: true, path: bft-test/mine.ts/shards }
      - run: bft test merge ./mine.ts --junit report.xml
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: verdict
          overwrite: true
          path: |
            report.xml
            bft-test/mine.ts/findings
            bft-test/mine.ts/unconfirmed
